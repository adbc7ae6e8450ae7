package bindery.metric;

import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/** Formats metrics in the Prometheus text format. */
public final class PrometheusTextFormatter {
  private static final PrometheusTextFormatWriter WRITER = PrometheusTextFormatWriter.create();

  public static final String CONTENT_TYPE = WRITER.getContentType();

  private PrometheusTextFormatter() {}

  public static String format(MetricSnapshots snapshots) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try {
      WRITER.write(out, snapshots);
    } catch (IOException e) {
      throw new UncheckedIOException(e); // not reached: the stream is in memory
    }
    return out.toString(StandardCharsets.UTF_8);
  }
}

package bindery.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.apiclient.ServerList;
import bindery.kea.ha.FakeKeaHaServer;
import bindery.kea.ha.RunningHaFeeder;
import bindery.model.HostPort;
import bindery.released.Released;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that this version still exports every metric of the released versions. A removed metric
 * would disappear from dashboards and alerts without any error.
 */
@Tag("slow")
final class MetricsKeptTest {
  private static final Pattern TYPE = Pattern.compile("(?m)^# TYPE (\\S+ \\S+)$");
  private static final Pattern LABELS = Pattern.compile("(?m)^([a-z_]+)\\{(.*)} \\S+$");
  private static final Pattern LABEL = Pattern.compile("([a-z_]+)=\"(?:[^\"\\\\]|\\\\.)*\"");

  /** Returns each metric name with its type and with each of its labels. */
  private static Set<String> signatures(String page) {
    Set<String> signatures = new TreeSet<>();
    TYPE.matcher(page).results().forEach(found -> signatures.add(found.group(1)));
    for (MatchResult sample : LABELS.matcher(page).results().toList()) {
      LABEL
          .matcher(sample.group(2))
          .results()
          .forEach(label -> signatures.add(sample.group(1) + " by " + label.group(1)));
    }
    return signatures;
  }

  @ParameterizedTest
  @MethodSource("bindery.released.Released#withInterfaces")
  void metrics_ofAReleasedVersion_areStillExported(Released released, @TempDir Path directory)
      throws Exception {
    Set<String> expected = signatures(Files.readString(released.file("metrics.txt")));
    assertThat(expected).hasSizeGreaterThan(100);
    released.unpack("data.tar.gz", directory);
    try (FakeKeaHaServer kea = new FakeKeaHaServer();
        SingleNodeCluster node = SingleNodeCluster.start(directory, Map.of());
        ServerList servers = new ServerList(List.of(HostPort.parse(node.apiAddress())));
        RunningHaFeeder feeder =
            new RunningHaFeeder(directory.resolve("kea-ha"), kea.uri(), servers)) {
      System.gc(); // jvm_memory_pool_allocated_bytes_total appears only after a collection
      await()
          .pollInterval(Duration.ofMillis(100)) // each poll renders and parses all metrics
          .untilAsserted(
              () ->
                  assertThat(signatures(node.get("/metrics") + feeder.metricsPage()))
                      .containsAll(expected));
    }
  }

  @Test
  void signatures_areNamesTypesAndLabels() {
    assertThat(
            signatures(
                """
                # HELP a_total Such.
                # TYPE a_total counter
                a_total{kind="x, y=\\"z\\"",to="{n1}"} 1.0
                # TYPE b gauge
                b 2.0
                """))
        .containsExactly("a_total by kind", "a_total by to", "a_total counter", "b gauge");
  }
}

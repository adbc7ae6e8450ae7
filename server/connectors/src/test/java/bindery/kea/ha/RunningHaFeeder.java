package bindery.kea.ha;

import bindery.apiclient.ApiException;
import bindery.apiclient.ServerList;
import bindery.kea.check.FindingReporter;
import bindery.kea.ha.options.HaOptions;
import bindery.metric.PrometheusTextFormatter;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Runs {@code feed kea-ha} for the source kea1 in the test's process, until it is closed. */
public final class RunningHaFeeder implements AutoCloseable {
  private final CompletableFuture<ApiException> fatalError = new CompletableFuture<>();
  private final HaConnector feeder;
  private final FindingReporter findings;

  /** Starts the feeder, and waits until it listens. The caller closes the servers. */
  public RunningHaFeeder(Path state, URI kea, ServerList servers) throws IOException {
    HaOptions options =
        HaConnectorFixture.options(
            state, List.of(kea), HaConnectorFixture.LONG_INTERVAL, Optional.empty());
    feeder = HaConnector.start(options, servers, servers, fatalError::complete);
    findings = HaCheckFactory.create(options, feeder, servers);
    findings.start();
  }

  /** Completes if the cluster refuses the feeder permanently. */
  public CompletableFuture<ApiException> fatalError() {
    return fatalError;
  }

  public InetSocketAddress address() {
    return feeder.address();
  }

  public void reload() {
    feeder.requestReconciliation();
  }

  public String metricsPage() {
    return PrometheusTextFormatter.format(feeder.metrics());
  }

  @Override
  public void close() {
    findings.close();
    feeder.close();
  }
}

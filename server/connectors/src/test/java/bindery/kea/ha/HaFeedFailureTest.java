package bindery.kea.ha;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.apiclient.ApiException;
import bindery.apiclient.FeederChecker;
import bindery.apiclient.ServerList;
import bindery.base.Scheduler;
import bindery.feeder.FeedOptions;
import bindery.feeder.FeederEnvironment;
import bindery.feeder.FeederLifecycle;
import bindery.feeder.FeederNameGuard;
import bindery.kea.FakeCluster;
import bindery.kea.ha.feed.HaFeed;
import bindery.kea.ha.options.HaOptions;
import bindery.kea.ha.state.GapTracker;
import bindery.kea.ha.state.HaContext;
import bindery.kea.lease.RelayVariables;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the connector does not outlive its feeding thread. */
final class HaFeedFailureTest {
  @Test
  @SuppressWarnings("try") // the gap tracker only needs to be closed
  void deathOfTheFeedingThread_isAFatalError(@TempDir Path directory) throws Exception {
    HaOptions options =
        HaConnectorFixture.options(
            directory,
            List.of(URI.create("http://127.0.0.1:1/")),
            HaConnectorFixture.LONG_INTERVAL,
            Optional.empty());
    HaContext context =
        HaContext.open(
            options, new PrometheusRegistry(), Scheduler.system(), () -> RelayVariables.NONE);
    FeedOptions failing =
        FeedOptions.DEFAULT.withItemListener(
            item -> {
              throw new StackOverflowError("planted");
            });
    CompletableFuture<ApiException> fatalError = new CompletableFuture<>();
    try (GapTracker gaps = context.gaps();
        FakeCluster cluster = new FakeCluster();
        ServerList servers = new ServerList(List.of(cluster.address()))) {
      FeederNameGuard guard =
          new FeederNameGuard(
              FeederChecker.of(servers, HaConnectorFixture.TIMEOUT),
              "kea1",
              "kea-ha",
              Path.of("state"),
              FeederEnvironment.system());
      try (HaFeed feed =
          new HaFeed(
              servers,
              options,
              new FeederLifecycle(servers, failing, guard),
              context,
              () -> {},
              fatalError::complete)) {
        feed.start();

        assertThat(fatalError)
            .succeedsWithin(HaConnectorFixture.TIMEOUT)
            .matches(error -> String.valueOf(error.getMessage()).contains("planted"));
      }
    }
  }
}

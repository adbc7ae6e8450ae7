package bindery.kea.ha;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import bindery.apiclient.ServerList;
import bindery.base.TestSchedulers;
import bindery.feeder.FeederEnvironment;
import bindery.kea.FakeCluster;
import bindery.kea.ha.options.HaOptions;
import bindery.kea.ha.options.TrackingLimits;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the feeder does not outlive its feeding thread. */
final class HaFeedFailureTest {
  @Test
  void deathOfTheFeedingThread_endsTheFeederAndItsListener(@TempDir Path directory)
      throws Exception {
    HaOptions options =
        HaFeederFixture.options(
            directory,
            List.of(URI.create("http://127.0.0.1:1/")),
            HaFeederFixture.LONG_INTERVAL,
            Optional.empty());
    AtomicBoolean isBroken = new AtomicBoolean();
    LongSupplier nanoClock =
        () -> {
          if (isBroken.get() && Thread.currentThread().getName().startsWith("kea-ha-main")) {
            throw new StackOverflowError("planted");
          }
          return System.nanoTime();
        };
    FeederEnvironment environment =
        FeederEnvironment.of(TestSchedulers.withNanoTime(nanoClock), Map.of());

    try (FakeCluster cluster = new FakeCluster();
        ServerList servers = new ServerList(List.of(cluster.address()));
        RunningHaFeeder running =
            new RunningHaFeeder(
                new KeaHaFeeder(
                    options,
                    TrackingLimits.DEFAULT,
                    new HttpTransport(options),
                    environment,
                    servers,
                    servers))) {
      InetSocketAddress address = running.address();
      isBroken.set(true);
      cluster.restore(); // the next session reads the clock

      assertThat(running.fatalError())
          .succeedsWithin(HaFeederFixture.TIMEOUT)
          .matches(error -> String.valueOf(error.getMessage()).contains("planted"));
      assertThatThrownBy(() -> new Socket(address.getAddress(), address.getPort()).close())
          .isInstanceOf(ConnectException.class);
    }
  }
}

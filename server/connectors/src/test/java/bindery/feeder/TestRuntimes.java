package bindery.feeder;

import bindery.apiclient.ServerList;
import bindery.base.Scheduler;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** Creates runtimes without state files. */
public final class TestRuntimes {
  private TestRuntimes() {}

  public static FeederRuntime create(
      String source, String feeder, ServerList servers, Scheduler scheduler) {
    return new FeederRuntime(
        new FeederRuntime.Options(
            "kea",
            source,
            feeder,
            Path.of("state"),
            Optional.empty(),
            Optional.empty(),
            Duration.ofMinutes(1),
            FeedOptions.DEFAULT),
        servers,
        servers,
        FeederEnvironment.of(scheduler, Map.of()));
  }
}

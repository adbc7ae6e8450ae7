package bindery.cli.feed;

import bindery.argument.ArgumentConverters.Name;
import bindery.cli.api.ApiArguments;
import bindery.feeder.FeederId;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Holds the API, source and feeder options shared by the {@code feed} commands. */
final class FeedArguments {
  @Mixin private ApiArguments api = new ApiArguments();

  @Option(
      names = "--source",
      paramLabel = "NAME",
      description =
          "Name of the DHCPv6 server or HA pair that the leases come from. Default: kea for kea-csv"
              + " and kea-ha, otherwise the command name.")
  private @Nullable Name source;

  @Option(
      names = "--feeder",
      paramLabel = "NAME",
      description =
          "Name of this feeder within its source. A long-running feeder feeds as a guest"
              + " while another one uses its name. Default: the command name, plus -once for a lease file without"
              + " --follow.")
  private @Nullable Name feeder;

  ApiArguments api() {
    return api;
  }

  /** Returns the identity with a new epoch, because these feeders cannot resume a session. */
  FeederId feederId(String defaultSource, String defaultFeeder) {
    return new FeederId(
        source == null ? defaultSource : source.text(),
        feeder == null ? defaultFeeder : feeder.text(),
        System.currentTimeMillis());
  }
}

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
          "The DHCPv6 server, or pair of servers with one view, whose bindings these are. Default:"
              + " kea for kea-csv and kea-ha, else the command's name.")
  private @Nullable Name source;

  @Option(
      names = "--feeder",
      paramLabel = "NAME",
      description =
          "The name of this import within its source. A second import under one name ends the"
              + " first. Default: the command's name, with -once behind it where a file"
              + " that can be followed is fed once.")
  private @Nullable Name feeder;

  ApiArguments api() {
    return api;
  }

  /**
   * Returns the feeder identity with a new epoch, because these feeders cannot resume a session.
   */
  FeederId feederId(String defaultSource, String defaultFeeder) {
    return new FeederId(
        source == null ? defaultSource : source.text(),
        feeder == null ? defaultFeeder : feeder.text(),
        System.currentTimeMillis());
  }
}

package bindery.cli.feed;

import bindery.cli.api.ApiArguments;
import bindery.command.Invocation;
import bindery.command.LogArguments;
import bindery.feeder.FeederId;
import bindery.feeder.tail.PositionFile;
import bindery.feeder.tail.TailerOptions;
import bindery.logging.LogFormat;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** Holds the {@code --follow} options of the commands that can tail a lease file. */
final class FollowArguments {
  @Option(
      names = "--follow",
      description =
          "Keeps running and feeds what the DHCPv6 server appends to the file, until SIGTERM or"
              + " Ctrl-C.")
  private boolean isFollowing;

  @Option(
      names = "--position",
      paramLabel = "FILE",
      description =
          "With --follow: saves the acknowledged position in FILE and resumes from it. Without it,"
              + " every start feeds the whole lease file.")
  private @Nullable Path positionFile;

  @Option(
      names = "--interval",
      paramLabel = "DURATION",
      defaultValue = "200ms",
      description =
          "With --follow: interval between checks for new leases, at most 500ms. Default:"
              + " ${DEFAULT-VALUE}.")
  private Duration interval = Duration.ofMillis(200);

  @Mixin private PagesArguments pages = new PagesArguments();

  @Mixin private LogArguments log = new LogArguments();

  LogFormat logFormat() {
    return log.format(isFollowing);
  }

  /**
   * Returns whether {@code --follow} was given.
   *
   * @param dependentOptions the command's own options that require it
   * @throws ParameterException if such an option was given without it
   */
  boolean isFollowing(CommandLine command, String... dependentOptions) {
    if (isFollowing) {
      return true;
    }
    rejectIfGiven(command, "--position", "--interval", "--http", "--log-format");
    rejectIfGiven(command, dependentOptions);
    return false;
  }

  /**
   * Returns the default feeder name. A one-time feed has its own, so that it does not fence a
   * feeder that tails the same file.
   */
  static String defaultFeederName(String command, boolean isFollowing) {
    return isFollowing ? command : command + "-once";
  }

  LongRunningFeederRunner newRunner(CommandLine command, ApiArguments api, Invocation invocation) {
    return new LongRunningFeederRunner(
        api, pages.address(command), invocation.environment(), command.getErr());
  }

  /** Returns the lease file of the saved position, if there is one. */
  Optional<Path> lastLeaseFile() {
    return Optional.ofNullable(positionFile).flatMap(PositionFile::leaseFileOf);
  }

  private static void rejectIfGiven(CommandLine command, String... options) {
    for (String option : options) {
      if (command.getParseResult().hasMatchedOption(option)) {
        throw new ParameterException(command, option + " requires --follow");
      }
    }
  }

  /**
   * Builds the options for tailing the file.
   *
   * @param isComplete whether the file has all leases of the source
   * @throws ParameterException if an option is out of range
   */
  TailerOptions options(
      CommandLine command, FeederId feeder, Path file, boolean isComplete, Duration callTimeout) {
    try {
      return new TailerOptions(
          feeder.source(),
          feeder.feeder(),
          file,
          isComplete,
          interval,
          Optional.ofNullable(positionFile),
          callTimeout);
    } catch (IllegalArgumentException e) {
      throw new ParameterException(command, String.valueOf(e.getMessage()), e);
    }
  }
}

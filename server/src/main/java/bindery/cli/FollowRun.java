package bindery.cli;

import bindery.api.ApiException;
import bindery.api.ServerList;
import bindery.feeder.FollowOptions;
import bindery.feeder.Follower;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.function.Consumer;

/** One following of a lease file, from the command's start until a signal ends it. */
final class FollowRun {
  /** What the follower may take to end; it gives what is in flight less than that. */
  private static final Duration STOP_MAX = Duration.ofSeconds(6);

  private final FollowOptions options;
  private final Maker maker;
  private final ApiArguments api;
  private final PrintWriter err;

  /** Makes the follower, of what {@link Follower} takes. */
  @FunctionalInterface
  interface Maker {
    /** One that has not begun. */
    Follower make(
        FollowOptions options, ServerList servers, ServerList asides, Consumer<String> teller);
  }

  /** A following that has not begun. */
  FollowRun(FollowOptions options, Maker maker, ApiArguments api, PrintWriter err) {
    this.options = options;
    this.maker = maker;
    this.api = api;
    this.err = err;
  }

  /**
   * Follows until SIGTERM or SIGINT, which end the process with 0 once the position is saved.
   *
   * @return OK if the follower was told to end otherwise
   * @throws CommandException if it cannot begin, or was fenced or refused
   * @throws java.io.IOException if a file that is there at the beginning cannot be read
   */
  ExitCode run() throws Exception {
    try (ServerList servers = api.servers();
        ServerList asides = api.servers()) {
      Follower follower = maker.make(options, servers, asides, this::tell);
      return UntilStopped.run(
          () -> {
            follower.run();
            return ExitCode.OK;
          },
          follower::stop,
          STOP_MAX,
          err);
    } catch (ApiException e) {
      throw failure(e);
    }
  }

  private void tell(String line) {
    err.println(line);
    err.flush();
  }

  private CommandException failure(ApiException e) {
    String advice =
        e.kind() == ApiException.Kind.FENCED
            ? " (another program feeds as source "
                + options.source()
                + ", feeder "
                + options.feeder()
                + ", or this clock is behind: end one of them, or name another --feeder)"
            : "";
    return new CommandException(ApiErrors.of(e).exitCode(), e.getMessage() + advice, e);
  }
}

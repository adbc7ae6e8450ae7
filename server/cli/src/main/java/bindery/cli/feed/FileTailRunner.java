package bindery.cli.feed;

import bindery.apiclient.ApiException;
import bindery.apiclient.ServerList;
import bindery.cli.api.ApiArguments;
import bindery.cli.api.ApiErrors;
import bindery.command.CommandException;
import bindery.command.ExitCode;
import bindery.command.LongRunningCommand;
import bindery.command.SystemdWatchdog;
import bindery.feeder.tail.LeaseFileTailer;
import bindery.feeder.tail.TailerOptions;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;

/** Tails a lease file and feeds it into the cluster until SIGTERM or SIGINT. SIGHUP resyncs. */
final class FileTailRunner {
  /** The shutdown timeout; longer than the tailer waits for in-flight updates. */
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(6);

  private final TailerOptions options;
  private final TailerFactory factory;
  private final ApiArguments api;
  private final PrintWriter err;

  @FunctionalInterface
  interface TailerFactory {
    LeaseFileTailer create(
        TailerOptions options,
        ServerList servers,
        ServerList auxiliaryServers,
        Consumer<String> reporter);
  }

  FileTailRunner(TailerOptions options, TailerFactory factory, ApiArguments api, PrintWriter err) {
    this.options = options;
    this.factory = factory;
    this.api = api;
    this.err = err;
  }

  /**
   * Runs until a signal arrives; the process then exits with 0 once the position is saved.
   *
   * @return OK if the tailer was stopped in another way
   * @throws CommandException if it cannot start, or is fenced or refused
   * @throws java.io.IOException if a file that exists at startup cannot be read
   */
  ExitCode run(Map<String, String> environment) throws Exception {
    try (ServerList servers = api.serversForService();
        ServerList auxiliaryServers = api.serversForService()) {
      LeaseFileTailer tailer = factory.create(options, servers, auxiliaryServers, this::report);
      return LongRunningCommand.run(
          () -> {
            try (SystemdWatchdog watchdog = new SystemdWatchdog(tailer::isResponding)) {
              watchdog.start(environment);
              tailer.run();
            }
            return ExitCode.OK;
          },
          tailer::stop,
          tailer::requestResync,
          STOP_TIMEOUT,
          err);
    } catch (ApiException e) {
      throw toCommandException(e);
    }
  }

  private void report(String line) {
    err.println(line);
    err.flush();
  }

  private CommandException toCommandException(ApiException e) {
    String hint =
        e.kind() == ApiException.Kind.FENCED
            ? " (another feeder is running as source "
                + options.source()
                + ", feeder "
                + options.feeder()
                + ", or this host's clock is behind; stop one of them, or use a different --feeder)"
            : "";
    return new CommandException(ApiErrors.of(e).exitCode(), e.getMessage() + hint, e);
  }
}

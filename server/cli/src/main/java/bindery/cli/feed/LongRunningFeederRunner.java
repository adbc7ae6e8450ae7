package bindery.cli.feed;

import bindery.apiclient.ApiException;
import bindery.apiclient.ServerList;
import bindery.cli.api.ApiArguments;
import bindery.cli.api.ApiErrors;
import bindery.command.CommandException;
import bindery.command.ExitCode;
import bindery.command.LongRunningCommand;
import bindery.command.SystemdWatchdog;
import bindery.feeder.FeederPages;
import bindery.feeder.FeederRuntime;
import bindery.feeder.LongRunningFeeder;
import bindery.http.PageResponse;
import bindery.http.PageServer;
import bindery.kea.ha.KeaHaFeeder;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs a long-running feeder until SIGTERM or SIGINT. SIGHUP reloads it. */
final class LongRunningFeederRunner {
  private static final Logger LOG = LoggerFactory.getLogger(LongRunningFeederRunner.class);

  /** Longer than any feeder waits for its updates in flight and its files. */
  private static final Duration STOP_TIMEOUT = KeaHaFeeder.STOP_TIMEOUT.plusSeconds(2);

  private final ApiArguments api;
  private final Optional<InetSocketAddress> httpAddress;
  private final Map<String, String> environment;
  private final PrintWriter err;

  @FunctionalInterface
  interface FeederFactory {
    LongRunningFeeder create(ServerList servers, ServerList adminServers) throws IOException;
  }

  /** Creates a runner, which serves the feeder's pages if an address is given. */
  LongRunningFeederRunner(
      ApiArguments api,
      Optional<InetSocketAddress> httpAddress,
      Map<String, String> environment,
      PrintWriter err) {
    this.api = api;
    this.httpAddress = httpAddress;
    this.environment = environment;
    this.err = err;
  }

  /**
   * Runs until a signal arrives; the process then exits with 0 once the feeder has stopped.
   *
   * @return the exit code 0, if the feeder was stopped in another way
   * @throws CommandException if the feeder is fenced or refused
   * @throws IOException if a file or an address cannot be used at startup
   */
  int run(FeederFactory factory) throws Exception {
    try (ServerList servers = api.serversForService();
        ServerList adminServers = api.serversForService()) {
      // The signal handlers come first, because creating a feeder takes a while.
      CompletableFuture<LongRunningFeeder> created = new CompletableFuture<>();
      return LongRunningCommand.run(
          () -> {
            created.complete(factory.create(servers, adminServers));
            return feed(created.join());
          },
          () -> {
            var unused = created.thenAccept(feeder -> feeder.runtime().stop());
          },
          () -> {
            var unused = created.thenAccept(LongRunningFeeder::reload);
          },
          STOP_TIMEOUT,
          err);
    }
  }

  private int feed(LongRunningFeeder feeder)
      throws CommandException, IOException, InterruptedException {
    Optional<PageServer> pages = httpAddress.flatMap(address -> servePages(feeder, address));
    try (SystemdWatchdog watchdog = new SystemdWatchdog(feeder::isResponding)) {
      watchdog.start(environment);
      feeder.run();
      return ExitCode.OK.number();
    } catch (ApiException e) {
      throw toCommandException(e, feeder.runtime().options());
    } finally {
      pages.ifPresent(PageServer::close);
    }
  }

  // Routes matter more than metrics. The services of one host share a settings file, so a second
  // feeder can find the port in use.
  private static Optional<PageServer> servePages(
      LongRunningFeeder feeder, InetSocketAddress address) {
    FeederPages pages = feeder.runtime().pages();
    try {
      return Optional.of(
          PageServer.start(
              address,
              Optional.empty(),
              request -> pages.findPage(request.path()).orElse(PageResponse.NOT_FOUND),
              PageServer.REQUEST_TIMEOUT));
    } catch (IOException e) {
      LOG.error(
          "event=feeder_pages_off cannot listen on {} port {}: {}; the feeder runs without /metrics"
              + " and /status; give each feeder its own address in --http, and restart it",
          address.getAddress().getHostAddress(),
          address.getPort(),
          e.getMessage());
      return Optional.empty();
    }
  }

  /** Prints a status line of the feeder. Thread-safe. */
  void report(String line) {
    err.println(line);
    err.flush();
  }

  private static CommandException toCommandException(
      ApiException e, FeederRuntime.Options options) {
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

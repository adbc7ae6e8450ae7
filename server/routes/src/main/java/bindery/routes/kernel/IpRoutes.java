package bindery.routes.kernel;

import bindery.model.Ipv6Prefix;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads and changes the kernel's routes through the {@code ip} command. One process reads all
 * routes; one process applies up to {@value #LINES_MAX} changes.
 *
 * <p>Java cannot use netlink without native code, and every Linux relay has iproute2. The process
 * starts while the answer is still arriving. In return, a single change takes a few milliseconds,
 * and finding foreign routes requires parsing all routes as JSON.
 */
public final class IpRoutes implements KernelRoutes {
  static final int LINES_MAX = 50_000;

  private static final int CHUNK = 1_024;
  private static final Logger LOG = LoggerFactory.getLogger(IpRoutes.class);
  private static final String LIST_ALL = "-N -j -6 route show table all";
  // The errors for removing an absent route: the table lacks it, the table has never had a route,
  // or
  // the route expired during the removal.
  private static final Set<String> NO_SUCH_ROUTE =
      Set.of("No such process", "FIB table does not exist.", "No such file or directory");
  private static final String FORBIDDEN = "Operation not permitted";

  private final IpCommand ip;
  private final int protocol;
  private final Supplier<InterfaceSnapshot> interfaces;

  public IpRoutes(IpCommand ip, int protocol, Supplier<InterfaceSnapshot> interfaces) {
    this.interfaces = interfaces;
    this.ip = ip;
    this.protocol = protocol;
  }

  @Override
  public void read(Consumer<KernelRoute> receiver) throws IOException {
    list(LIST_ALL, receiver);
  }

  @Override
  public void readOwn(Consumer<KernelRoute> receiver) throws IOException {
    for (int number : List.of(protocol, RouteChange.protocol(protocol, /* isAddress= */ true))) {
      // The output omits the field that ip has filtered by.
      list(
          LIST_ALL + " proto " + number,
          own ->
              receiver.accept(new KernelRoute(own.route(), number, own.metric(), own.expires())));
    }
  }

  private void list(String arguments, Consumer<KernelRoute> receiver) throws IOException {
    ip.list(
        "routes",
        in -> IpRouteParser.read(in, receiver, this::logSkipped),
        arguments.split(" ", -1));
  }

  private void logSkipped(String reason) {
    LOG.warn(
        "event=route_unreadable skipping a kernel route that cannot be parsed: {};"
            + " please report this as a bug, with the output of ip -V and ip -j -6 route"
            + " show table all",
        reason);
  }

  @Override
  public List<Refusal> change(IntFunction<List<RouteChange>> next) throws IOException {
    List<RouteChange> changes = next.apply(CHUNK);
    if (changes.isEmpty()) {
      return List.of();
    }
    Process process = ip.start("-6", "-force", "-batch", "-");
    CompletableFuture<IpBatchErrors> errors = IpCommand.readErrors(process);
    List<Ipv6Prefix> submitted = new ArrayList<>();
    List<RouteChange.Kind> kinds = new ArrayList<>();
    IOException failure = null;
    try (Writer lines = process.outputWriter(StandardCharsets.US_ASCII)) {
      while (!changes.isEmpty()) {
        for (RouteChange change : changes) {
          kinds.add(change.kind());
          submitted.add(change.route().prefix());
          lines.write(change.toBatchLine(protocol, interfaces.get()));
          lines.write('\n');
        }
        changes = next.apply(Math.min(CHUNK, LINES_MAX - submitted.size()));
      }
    } catch (IOException e) {
      failure = e;
    }
    IpBatchErrors errorOutput = IpCommand.awaitExit(process, errors);
    if (failure != null || (process.exitValue() != 0 && errorOutput.reasons().isEmpty())) {
      throw new IOException(
          "the ip command could not change routes: " + errorOutput.trailingMessage(), failure);
    }
    return refusals(errorOutput, submitted, kinds);
  }

  private static List<Refusal> refusals(
      IpBatchErrors errors, List<Ipv6Prefix> submitted, List<RouteChange.Kind> kinds)
      throws IOException {
    List<Refusal> refusals = new ArrayList<>();
    errors
        .reasons()
        .forEach(
            (line, reason) -> {
              if (line <= submitted.size()
                  && !(kinds.get(line - 1) == RouteChange.Kind.REMOVE
                      && NO_SUCH_ROUTE.contains(reason))) {
                refusals.add(new Refusal(kinds.get(line - 1), submitted.get(line - 1), reason));
              }
            });
    if (refusals.stream().anyMatch(refusal -> refusal.reason().equals(FORBIDDEN))) {
      throw new RoutesForbiddenException();
    }
    return refusals;
  }
}

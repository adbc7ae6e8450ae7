package bindery.routes;

import bindery.model.Ipv6Prefix;
import bindery.model.LineLimit;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The kernel's routes by way of {@code ip} of iproute2: one process reads them all, one changes up
 * to {@value #LINES_MAX} of them.
 */
final class IpRoutes implements KernelRoutes {
  /** The most changes that one process is given. */
  static final int LINES_MAX = 50_000;

  private static final int CHUNK = 1_024;
  private static final Logger LOG = LoggerFactory.getLogger(IpRoutes.class);
  private static final Path STATISTICS = Path.of("/proc/net/rt6_stats");
  private static final int ROUTES = 3; // which of its numbers, all hexadecimal, counts routes
  private static final String GONE = "No such process"; // of a route that is to be removed
  private static final String FORBIDDEN = "Operation not permitted";

  private final LineLimit skips = new LineLimit(1, Duration.ofHours(1), System::nanoTime);
  private final IpCommand ip;
  private final int protocol;

  /**
   * Creates one.
   *
   * @param protocol the number of this program's routes
   */
  IpRoutes(IpCommand ip, int protocol) {
    this.ip = ip;
    this.protocol = protocol;
  }

  @Override
  public void read(Consumer<HeldRoute> receiver) throws IOException {
    ip.list(
        "routes",
        in -> RouteListing.read(in, receiver, this::skipped),
        "-N",
        "-j",
        "-6",
        "route",
        "show",
        "table",
        "all");
  }

  private void skipped(String reason) {
    if (skips.admits()) {
      LOG.warn("event=route_unreadable skipping a kernel route: {}", reason);
    }
  }

  @Override
  public List<Refusal> change(IntFunction<List<RouteChange>> next) throws IOException {
    List<RouteChange> changes = next.apply(CHUNK);
    if (changes.isEmpty()) {
      return List.of();
    }
    Process process = ip.start("-6", "-force", "-batch", "-");
    CompletableFuture<BatchErrors> errors = IpCommand.errors(process);
    List<Ipv6Prefix> given = new ArrayList<>();
    BitSet removed = new BitSet();
    IOException failure = null;
    try (Writer lines = process.outputWriter(StandardCharsets.US_ASCII)) {
      while (!changes.isEmpty()) {
        for (RouteChange change : changes) {
          removed.set(given.size(), change.kind() == RouteChange.Kind.REMOVE);
          given.add(change.route().prefix());
          lines.write(change.line(protocol));
          lines.write('\n');
        }
        changes = next.apply(Math.min(CHUNK, LINES_MAX - given.size()));
      }
    } catch (IOException e) {
      failure = e;
    }
    BatchErrors said = IpCommand.end(process, errors);
    if (failure != null || (process.exitValue() != 0 && said.reasons().isEmpty())) {
      throw new IOException("ip could not change routes: " + said.rest(), failure);
    }
    return refusals(said, given, removed);
  }

  private static List<Refusal> refusals(BatchErrors said, List<Ipv6Prefix> given, BitSet removed)
      throws IOException {
    List<Refusal> refusals = new ArrayList<>();
    said.reasons()
        .forEach(
            (line, reason) -> {
              if (line <= given.size() && !(removed.get(line - 1) && reason.equals(GONE))) {
                refusals.add(new Refusal(given.get(line - 1), reason));
              }
            });
    if (refusals.stream().anyMatch(refusal -> refusal.reason().equals(FORBIDDEN))) {
      throw new RoutesForbiddenException();
    }
    return refusals;
  }

  @Override
  public long count() throws IOException {
    try {
      return Long.parseLong(Files.readString(STATISTICS).strip().split(" ", -1)[ROUTES], 16);
    } catch (NumberFormatException | IndexOutOfBoundsException e) {
      throw new IOException(STATISTICS + " has no number of routes", e);
    }
  }
}

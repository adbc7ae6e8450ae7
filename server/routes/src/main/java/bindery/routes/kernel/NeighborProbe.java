package bindery.routes.kernel;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.Writer;
import java.net.Inet6Address;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Tests which neighbors answer neighbor discovery (RFC 4861), and removes the entries that this
 * adds to the kernel's neighbor table.
 *
 * <p>An empty UDP datagram to the discard port makes the kernel solicit the address. That needs
 * neither a raw socket nor a recent iproute2.
 */
public record NeighborProbe(IpCommand ip) {

  // A batch takes about a second, so these also bound the probes per second. With Linux's default
  // gc_thresh3 of 1,024, a batch has at most 64.
  private static final int BATCH_MAX = 256;
  private static final int BATCH_MIN = 8;

  // A Linux client solicits the router 5 s after a probe, which creates its entry again. So the
  // entries of about six batches may still be to come.
  private static final int FREE_ENTRIES_PER_PROBE = 16;

  // Longer than the round trip of a satellite link. It also limits the rate of probes.
  private static final long WAIT_MILLIS = 800;
  private static final int CHANGE_ATTEMPTS = 3;
  static final int DISCARD_PORT = 9;
  private static final Pattern TABLE_USAGE =
      Pattern.compile("(?s)thresh3 (\\d+).*? entries (\\d+)");
  private static final int TABLE_HEADER_BYTES = 1_024;
  private static final Set<String> UNVERIFIED = Set.of("STALE", "DELAY");
  private static final Set<String> STATIC = Set.of("PERMANENT", "NOARP");
  private static final Set<String> SILENT = Set.of("", "NONE", "INCOMPLETE", "PROBE", "FAILED");

  /**
   * Holds the states of the kernel's entries after a probe.
   *
   * @param isReset whether the old entries could be reset, without which the kernel does not ask
   */
  record Result(Map<Neighbor, String> states, boolean isReset) {
    boolean isSilent(Neighbor neighbor) {
      return NeighborProbe.isSilent(states, neighbor);
    }

    boolean isReachable(Neighbor neighbor) {
      return "REACHABLE".equals(states.get(neighbor));
    }

    boolean isUnverified(Neighbor neighbor) {
      return !isReset && UNVERIFIED.contains(states.getOrDefault(neighbor, ""));
    }
  }

  /** Returns how many neighbors to probe at once, from the free space in the kernel's table. */
  public int batchSize() throws IOException {
    StringBuilder header = new StringBuilder();
    ip.list(
        "neighbor table",
        in -> {
          try (in) {
            header.append(new String(in.readNBytes(TABLE_HEADER_BYTES), StandardCharsets.US_ASCII));
            in.transferTo(OutputStream.nullOutputStream());
          }
        },
        "-6",
        "-s",
        "ntable",
        "show",
        "name",
        "ndisc_cache");
    Matcher usage = TABLE_USAGE.matcher(header);
    long free = usage.find() ? Long.parseLong(usage.group(1)) - Long.parseLong(usage.group(2)) : 0;
    return (int) Math.max(BATCH_MIN, Math.min(BATCH_MAX, free / FREE_ENTRIES_PER_PROBE));
  }

  /** Probes the neighbors, and returns those that answer. Blocks for about a second. */
  public Set<Neighbor> probe(Set<Neighbor> neighbors) throws IOException, InterruptedException {
    Result result = probe(neighbors, failure -> {});
    return neighbors.stream().filter(one -> !result.isSilent(one)).collect(Collectors.toSet());
  }

  /**
   * Probes the neighbors.
   *
   * @param onUnsent receives the error of each datagram that the kernel refuses to send
   */
  Result probe(Set<Neighbor> neighbors, Consumer<SocketException> onUnsent)
      throws IOException, InterruptedException {
    Map<Neighbor, String> before = readStates(neighbors);
    // An old entry may belong to a client that has left, and the kernel would trust it for 5 s.
    boolean isReset = change("neighbor change %s nud probe", before, UNVERIFIED::contains);
    try {
      for (Neighbor neighbor : neighbors) {
        if (isSilent(before, neighbor)) {
          solicit(neighbor, onUnsent);
        }
      }
      TimeUnit.MILLISECONDS.sleep(WAIT_MILLIS);
      return new Result(readStates(neighbors), isReset);
    } finally {
      Set<Neighbor> created =
          neighbors.stream().filter(one -> !before.containsKey(one)).collect(Collectors.toSet());
      var unused = change("neighbor del %s", readStates(created), state -> true);
    }
  }

  /** Returns whether a neighbor has a static entry, which a probe takes for an answer. */
  boolean isStatic(Neighbor neighbor) throws IOException {
    return STATIC.contains(readStates(Set.of(neighbor)).getOrDefault(neighbor, ""));
  }

  private static boolean isSilent(Map<Neighbor, String> states, Neighbor neighbor) {
    return SILENT.contains(states.getOrDefault(neighbor, ""));
  }

  // Datagrams that wait for silent neighbors would fill the buffer of a shared socket.
  private static void solicit(Neighbor neighbor, Consumer<SocketException> onUnsent)
      throws IOException {
    Inet6Address address =
        Inet6Address.getByAddress(null, neighbor.address().toArray(), neighbor.port().index());
    try (DatagramChannel channel = DatagramChannel.open()) {
      channel.send(ByteBuffer.allocate(0), new InetSocketAddress(address, DISCARD_PORT));
    } catch (SocketException e) {
      // The port has no carrier or no IPv6, or a firewall blocks the datagram.
      onUnsent.accept(e);
    }
  }

  // Even with -force, ip exits at the first neighbor command that the kernel refuses, and an entry
  // can disappear at any time. So this names only listed entries, and retries the rest. It then
  // returns false, because a dry run may be unprivileged.
  private boolean change(String format, Map<Neighbor, String> listed, Predicate<String> needsChange)
      throws IOException {
    Map<Neighbor, String> states = listed;
    for (int attempt = 0; attempt < CHANGE_ATTEMPTS; attempt++) {
      List<String> lines =
          states.entrySet().stream()
              .filter(entry -> needsChange.test(entry.getValue()))
              .map(entry -> format.formatted(entry.getKey()))
              .toList();
      if (lines.isEmpty() || runBatch(lines)) {
        return true;
      }
      states = readStates(states.keySet());
    }
    return false;
  }

  private boolean runBatch(List<String> lines) throws IOException {
    Process process = ip.start("-6", "-force", "-batch", "-");
    CompletableFuture<IpBatchErrors> errors = IpCommand.readErrors(process);
    try (Writer out = process.outputWriter(StandardCharsets.US_ASCII)) {
      out.write(String.join("\n", lines) + "\n");
    }
    var unused = IpCommand.awaitExit(process, errors);
    return process.exitValue() == 0;
  }

  private Map<Neighbor, String> readStates(Set<Neighbor> neighbors) throws IOException {
    Map<String, Neighbor> wanted = new HashMap<>();
    neighbors.forEach(
        neighbor -> wanted.put(neighbor.address() + " dev " + neighbor.port().name(), neighbor));
    Map<Neighbor, String> states = new HashMap<>();
    ip.list(
        "neighbors",
        in -> parse(in, wanted, states),
        "-j",
        "-6",
        "neighbor",
        "show",
        "to",
        neighbors.stream().allMatch(one -> one.address().isLinkLocal()) ? "fe80::/10" : "::/0",
        "nud",
        "all");
    return states;
  }

  private static void parse(
      InputStream in, Map<String, Neighbor> wanted, Map<Neighbor, String> states)
      throws IOException {
    try (JsonParser json = IpCommand.jsonParser(in)) {
      if (json.nextToken() != JsonToken.START_ARRAY) {
        throw new IOException("the output is not JSON (expected " + IpCommand.VERSION + ")");
      }
      while (json.nextToken() == JsonToken.START_OBJECT) {
        String address = "";
        String device = "";
        String state = "";
        while (json.nextToken() == JsonToken.FIELD_NAME) {
          String field = json.currentName();
          json.nextToken();
          switch (field) {
            case "dst" -> address = json.getText();
            case "dev" -> device = json.getText();
            case "state" -> {
              while (json.nextToken() == JsonToken.VALUE_STRING) {
                state = json.getText();
              }
            }
            default -> json.skipChildren();
          }
        }
        Neighbor neighbor = wanted.get(address + " dev " + device);
        if (neighbor != null) {
          states.put(neighbor, state);
        }
      }
    }
  }
}

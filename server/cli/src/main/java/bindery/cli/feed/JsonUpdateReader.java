package bindery.cli.feed;

import bindery.feeder.FeedEntry;
import bindery.feeder.FeedEntry.LineRange;
import bindery.feeder.FeedEntry.Malformed;
import bindery.feeder.FeedEntry.Skipped;
import bindery.feeder.FeedEntry.Update;
import bindery.feeder.FeedInput;
import bindery.feeder.LineReader;
import bindery.feeder.tail.FileSignature;
import bindery.model.Duid;
import bindery.model.UpdateLimits;
import bindery.v1.Exchange;
import bindery.v1.LeaseUpdate;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads the input of {@code feed json} and merges consecutive lines with the same client and cltt
 * into one exchange.
 *
 * <p>The link, relays and options of any line apply to the whole exchange. A line that repeats a
 * lease or contradicts these values starts a new exchange. Blank lines are skipped. Buffers one
 * exchange of at most {@value UpdateLimits#LEASES_MAX} leases.
 *
 * <p>When a pipe pauses, the exchange is returned as it is. If a later line continues it, the whole
 * exchange is returned again, so that the stored leases do not depend on the timing.
 */
final class JsonUpdateReader implements FeedInput {
  private static final byte[] UTF8_BOM = {(byte) 0xef, (byte) 0xbb, (byte) 0xbf};

  private static final Pattern UPDATE = Pattern.compile("(?m)^[ \\t]*\\{.*\"(op|client)\"");

  private static final int PAUSE_MILLIS = 100;
  private static final int POLL_MILLIS = 2;

  private final String name;
  private final LineReader lines;
  private final long bytesTotal;
  private final Queue<FeedEntry> ready = new ArrayDeque<>();
  private @Nullable PendingExchange pending;

  /**
   * Takes ownership of the line reader.
   *
   * @param name the input's name in error messages
   * @param bytesTotal the input size; 0 if unknown
   */
  JsonUpdateReader(String name, LineReader lines, long bytesTotal) {
    this.name = name;
    this.lines = lines;
    this.bytesTotal = bytesTotal;
  }

  /**
   * Rejects a file of the wrong type before the feed registers its source. A blank file passes, and
   * so does one with any line that looks like an update.
   *
   * @param head the first bytes of the file
   */
  static void checkHead(String name, byte[] head) throws IOException {
    String text = new String(stripBom(head), StandardCharsets.ISO_8859_1);
    Optional<String> problem = FileSignature.problem(head);
    if (problem.isEmpty() && !text.isBlank() && !UPDATE.matcher(text).find()) {
      problem =
          Optional.of(
              text.stripLeading().startsWith("[")
                  ? JsonUpdate.ARRAY_ERROR
                  : "no line contains an update (expected one JSON object per line, such as"
                      + " {\"op\":\"put\",...}; convert with jq -c .)");
    }
    if (problem.isPresent()) {
      throw new IOException(name + ": not a file of JSON lines: " + problem.get());
    }
  }

  @Override
  public @Nullable FeedEntry next() throws IOException {
    while (ready.isEmpty() && nextLine()) {
      processLine();
    }
    if (ready.isEmpty()) {
      flushExchange();
    }
    return ready.poll();
  }

  /** Returns false at the end of the input, or if a pipe pauses while lines are held back. */
  private boolean nextLine() throws IOException {
    if (bytesTotal > 0 || pending == null || pending.unsentLines == 0) {
      return lines.next();
    }
    // Java cannot read from a pipe with a timeout.
    for (int waited = 0; waited < PAUSE_MILLIS; waited += POLL_MILLIS) {
      if (lines.nextAvailable()) {
        return true;
      }
      try {
        Thread.sleep(POLL_MILLIS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException(name + ": interrupted while waiting for input");
      }
    }
    return false;
  }

  private void processLine() {
    long lineNumber = lines.lineNumber();
    if (lines.isTooLong()) {
      addError(lineNumber, "the line is longer than " + LineReader.LINE_BYTES_MAX + " bytes");
      return;
    }
    byte[] bytes = lines.bytes();
    if (lineNumber == 1) {
      bytes = stripBom(bytes);
    }
    if (isBlank(bytes)) {
      return;
    }
    try {
      JsonUpdate update = JsonUpdate.parse(bytes);
      if (!update.client().isEmpty() && !Duid.isValidSize(update.client().size())) {
        ready.add(
            new Skipped(
                LineRange.of(name, lineNumber),
                "client: " + Skipped.invalidDuid(update.client().size())));
      } else if (pending == null || !pending.canMerge(update)) {
        flushExchange();
        pending = new PendingExchange(update, lineNumber);
      } else {
        pending.add(update, lineNumber);
      }
    } catch (IllegalArgumentException e) {
      addError(lineNumber, String.valueOf(e.getMessage()));
    }
  }

  private static byte[] stripBom(byte[] bytes) {
    boolean hasBom =
        bytes.length >= UTF8_BOM.length
            && Arrays.equals(bytes, 0, UTF8_BOM.length, UTF8_BOM, 0, UTF8_BOM.length);
    return hasBom ? Arrays.copyOfRange(bytes, UTF8_BOM.length, bytes.length) : bytes;
  }

  private static boolean isBlank(byte[] bytes) {
    for (byte b : bytes) {
      if (b != ' ' && b != '\t' && b != '\r') {
        return false;
      }
    }
    return true;
  }

  private void addError(long lineNumber, String reason) {
    ready.add(new Malformed(LineRange.of(name, lineNumber), reason));
  }

  private void flushExchange() {
    if (pending != null && pending.unsentLines > 0) {
      ready.add(pending.flush(name));
    }
  }

  @Override
  public long bytesRead() {
    return lines.bytesRead();
  }

  @Override
  public long bytesTotal() {
    return bytesTotal;
  }

  @Override
  public void close() throws IOException {
    lines.close();
  }

  private static final class PendingExchange {
    private final Exchange.Builder exchange = Exchange.newBuilder();
    private final Set<Key> leases = new HashSet<>();
    private final long firstLine;
    private long lastLine;
    private int unsentLines;

    private PendingExchange(JsonUpdate update, long lineNumber) {
      firstLine = lineNumber;
      exchange.setClient(update.client()).setCltt(update.cltt());
      add(update, lineNumber);
    }

    private boolean canMerge(JsonUpdate update) {
      return update.client().equals(exchange.getClient())
          && update.cltt() == exchange.getCltt()
          && leases.size() < UpdateLimits.LEASES_MAX
          && update.lease().map(lease -> !leases.contains(key(lease))).orElse(true)
          && (update.link().isEmpty()
              || exchange.getLink().isEmpty()
              || update.link().equals(exchange.getLink()))
          && (update.subnetId().isEmpty()
              || !exchange.hasSubnetId()
              || update.subnetId().getAsLong() == exchange.getSubnetId())
          && (update.relays().isEmpty()
              || exchange.getRelaysCount() == 0
              || update.relays().equals(exchange.getRelaysList()))
          && isCompatible(update.relaySource(), exchange.getRelaySource())
          && isCompatible(update.options(), exchange.getOptions());
    }

    private static boolean isCompatible(ByteString incoming, ByteString current) {
      return incoming.isEmpty() || current.isEmpty() || incoming.equals(current);
    }

    private static Key key(LeaseUpdate lease) {
      return new Key(lease.getKindValue(), lease.getAddress(), lease.getPrefixLength());
    }

    private record Key(int kind, ByteString address, int prefixLength) {}

    private void add(JsonUpdate update, long lineNumber) {
      lastLine = lineNumber;
      unsentLines++;
      update
          .lease()
          .ifPresent(
              lease -> {
                exchange.addLeases(lease);
                leases.add(key(lease));
              });
      if (!update.link().isEmpty()) {
        exchange.setLink(update.link());
      }
      update.subnetId().ifPresent(exchange::setSubnetId);
      if (exchange.getRelaysCount() == 0) {
        exchange.addAllRelays(update.relays());
      }
      if (!update.relaySource().isEmpty()) {
        exchange.setRelaySource(update.relaySource());
      }
      if (!update.options().isEmpty()) {
        exchange.setOptions(update.options());
      }
    }

    private Update flush(String name) {
      LineRange range = new LineRange(name, firstLine, lastLine, unsentLines);
      unsentLines = 0;
      return new Update(range, exchange.build());
    }
  }
}

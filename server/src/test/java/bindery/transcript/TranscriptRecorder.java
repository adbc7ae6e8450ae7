package bindery.transcript;

import static org.awaitility.Awaitility.await;

import bindery.log.v1.Exchange;
import bindery.log.v1.Lease;
import bindery.model.Duid;
import bindery.query.Answer;
import bindery.query.AnswerFactory;
import bindery.query.QueryScope;
import bindery.query.QueryStoreFixture;
import bindery.query.ReadGate;
import bindery.query.ReadMode;
import bindery.query.UdpReplyFactory;
import bindery.query.active.ActiveAnswer;
import bindery.query.active.ActiveAnswerService;
import bindery.store.ReadPoint;
import bindery.wire.ActiveQuery;
import bindery.wire.Incoming;
import bindery.wire.QueryDecoder;
import bindery.wire.RelayPath;
import bindery.wire.ReplyEncoder;
import com.google.protobuf.ByteString;
import java.io.ByteArrayOutputStream;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;

/**
 * Populates a store, runs queries against it at a fixed time, and records the data, queries and
 * answers as text.
 */
final class TranscriptRecorder implements AutoCloseable {
  private static final HexFormat HEX = HexFormat.of();
  private static final int HEX_SHOWN_MAX = 600;
  private static final int LEASES_SHOWN_MAX = 4;

  /** The time of all queries, in seconds after {@link QueryStoreFixture#NOW}. */
  private static final long QUERY_DELAY_SECONDS = 100;

  private final QueryStoreFixture store;
  private final List<String> lines = new ArrayList<>();
  private QueryScope scope = QueryScope.ALL;

  TranscriptRecorder(Path directory, String title) {
    store = QueryStoreFixture.open(directory);
    lines.add("# " + title);
    lines.add("");
    lines.add("stored at 0 s, queried at " + QUERY_DELAY_SECONDS + " s");
  }

  TranscriptRecorder link(String name, String prefix) {
    store.link(name, List.of(prefix), List.of());
    lines.add("  link " + name + " " + prefix);
    return this;
  }

  TranscriptRecorder addBinding(Exchange.Builder exchange) {
    store.feed(exchange);
    lines.add(
        "  client " + HEX.formatHex(exchange.getClient().toByteArray()) + describeLink(exchange));
    exchange.getRelayIdsList().forEach(id -> lines.add("    relay-ID " + hex(id)));
    exchange.getRemoteIdsList().forEach(id -> lines.add("    remote-ID " + hex(id)));
    List<Lease> leases = exchange.getLeasesList();
    boolean isLong = leases.size() > LEASES_SHOWN_MAX;
    (isLong ? leases.subList(0, 1) : leases).forEach(lease -> lines.add("    " + text(lease)));
    if (isLong) {
      lines.add("    ... " + (leases.size() - 2) + " more ...");
      lines.add("    " + text(leases.get(leases.size() - 1)));
    }
    return this;
  }

  private static String describeLink(Exchange.Builder exchange) {
    return " on " + exchange.getLink() + (exchange.getRelayed() ? ", relayed" : ", direct");
  }

  private static String hex(ByteString octets) {
    return HEX.formatHex(octets.toByteArray());
  }

  private static String text(Lease lease) {
    try {
      return InetAddress.getByAddress(lease.getAddress().toByteArray()).getHostAddress()
          + "/"
          + lease.getPrefixLength()
          + " preferred "
          + lease.getPreferred()
          + " valid "
          + lease.getValid();
    } catch (UnknownHostException e) {
      throw new AssertionError(e);
    }
  }

  /** Restricts the requestor for the following queries. */
  TranscriptRecorder withScope(QueryScope limited, String text) {
    scope = limited;
    lines.add("  the requestor may " + text);
    return this;
  }

  /** Runs a query and records every message of the answer. */
  TranscriptRecorder runQuery(String message) {
    return runQuery(message, Integer.MAX_VALUE);
  }

  /** Runs a query and simulates a node shutdown after that many pages. */
  TranscriptRecorder runQuery(String message, int pages) {
    byte[] query = HEX.parseHex(message);
    recordMessage("query", query);
    ByteArrayOutputStream answer = new ByteArrayOutputStream();
    AnswerFactory answers = answers();
    Duid server = answers.loadServerId().orElseThrow();
    Incoming incoming = QueryDecoder.decode(query, server);
    if (incoming instanceof Incoming.Query request) {
      ReadPoint point = new ReadPoint(0, (QueryStoreFixture.NOW + QUERY_DELAY_SECONDS) * 1_000, 0);
      fill(answers.start(request.query(), scope, point), pages, answer);
    } else if (incoming instanceof Incoming.Refused refused) {
      fill(answers.refused(refused), pages, answer);
    } else if (incoming instanceof Incoming.StartTls tls) {
      byte[] page = new byte[ReplyEncoder.STATUS_FRAME_SIZE_MAX];
      int size =
          ReplyEncoder.writeTlsRefusal(
              page, 0, server, tls.transactionId(), "STARTTLS is not available on this connection");
      answer.write(page, 0, size);
    } else if (incoming instanceof Incoming.Discard discard) {
      lines.add("");
      lines.add("no answer, and the connection is closed: " + discard.reason());
    }
    recordFrames(answer.toByteArray());
    return this;
  }

  /**
   * Starts an active query and records the messages that it and each step produce.
   *
   * @param steps actions by description; each must produce a message
   */
  TranscriptRecorder runActiveQuery(
      String message, Map<String, BiConsumer<QueryStoreFixture, ActiveAnswer>> steps) {
    byte[] query = HEX.parseHex(message);
    recordMessage("query", query);
    AnswerFactory answers = answers();
    AtomicBoolean isWoken = new AtomicBoolean();
    Duid server = answers.loadServerId().orElseThrow();
    ActiveQuery request = ((Incoming.Active) QueryDecoder.decodeActive(query, server)).query();
    try (ActiveAnswerService active =
            new ActiveAnswerService(
                answers, store::view, store.changes(), Set.of(), failure -> {}, System::nanoTime);
        ActiveAnswer answer = active.start(request, scope, () -> isWoken.set(true))) {
      recordFrames(pages(answer));
      steps.forEach(
          (description, step) -> {
            lines.add("");
            lines.add(description);
            isWoken.set(false);
            step.accept(store, answer);
            await().untilTrue(isWoken);
            // Subscribing again waits until the step's entry, including its time, is fully
            // dispatched.
            active.start(request, scope, () -> {}).close();
            recordFrames(pages(answer));
          });
    }
    return this;
  }

  private static byte[] pages(ActiveAnswer answer) {
    byte[] page = new byte[2 * Answer.PAGE_BYTES_MIN];
    ByteArrayOutputStream pages = new ByteArrayOutputStream();
    await()
        .until(
            () -> {
              pages.write(page, 0, answer.fill(page));
              return pages.size() > 0 && !answer.hasMore();
            });
    return pages.toByteArray();
  }

  /** Runs a UDP query and records the reply. */
  TranscriptRecorder runUdpQuery(String message) {
    byte[] query = HEX.parseHex(message);
    recordMessage("query by UDP", query);
    AnswerFactory answers = answers();
    UdpReplyFactory replies = new UdpReplyFactory(answers);
    Duid server = answers.loadServerId().orElseThrow();
    byte[] page = new byte[2 * Answer.PAGE_BYTES_MIN];
    Incoming incoming = QueryDecoder.decodeDatagram(query, server);
    if (incoming instanceof Incoming.Query request) {
      ReadPoint point = new ReadPoint(0, (QueryStoreFixture.NOW + QUERY_DELAY_SECONDS) * 1_000, 0);
      int maxSize = RelayPath.DATAGRAM_SIZE_MAX;
      recordMessage(
          "reply", replies.answer(request.query(), scope, point, page, maxSize).message());
    } else if (incoming instanceof Incoming.Refused refused) {
      recordMessage("reply", replies.refused(refused, page).message());
    } else {
      throw new AssertionError("not a query: " + incoming);
    }
    return this;
  }

  private AnswerFactory answers() {
    return new AnswerFactory(
        new ReadGate(
            store::barrier, ReadMode.LINEARIZABLE, store::view, Runnable::run, () -> 0, () -> 0),
        store::view,
        Runnable::run,
        () -> 0,
        Duration.ofSeconds(5),
        Set.of(),
        failure -> {
          throw new AssertionError(failure);
        });
  }

  private static void fill(Answer answer, int pages, ByteArrayOutputStream out) {
    byte[] page = new byte[Answer.PAGE_BYTES_MIN];
    try (answer) {
      for (int pageCount = 0; pageCount < pages && !answer.hasEnded(); pageCount++) {
        out.write(page, 0, answer.fill(page));
      }
      out.write(page, 0, answer.terminate(page, "the node is stopping"));
    }
  }

  private void recordFrames(byte[] frames) {
    int number = 1;
    for (int at = 0; at < frames.length; ) {
      int size = (frames[at] & 0xff) << 8 | (frames[at + 1] & 0xff);
      recordMessage("answer, message " + number, Arrays.copyOfRange(frames, at + 2, at + 2 + size));
      at += 2 + size;
      number++;
    }
  }

  private void recordMessage(String label, byte[] message) {
    lines.add("");
    lines.add(label + ", " + message.length + " octets");
    if (message.length <= HEX_SHOWN_MAX) {
      lines.add("  " + HEX.formatHex(message));
    }
    MessageDissector.message(message).forEach(line -> lines.add("  " + line));
  }

  String text() {
    return String.join("\n", lines) + "\n";
  }

  @Override
  public void close() {
    store.close();
  }
}

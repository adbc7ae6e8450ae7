package bindery.client;

import bindery.model.HostPort;
import bindery.util.DevPorts;
import bindery.util.DurationText;
import bindery.wire.ActiveQuery;
import bindery.wire.LeaseQuery;
import bindery.wire.MalformedMessageException;
import bindery.wire.MessageType;
import bindery.wire.QueryEncoder;
import bindery.wire.ReplyDecoder;
import bindery.wire.ServerMessage;
import java.io.ByteArrayOutputStream;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.ProtocolException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.security.SecureRandom;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Sends leasequeries and reads their answers over one TCP connection to a server (RFC 5460 6).
 *
 * <p>Memory does not grow with the answer: it uses one read buffer and decodes one message at a
 * time. Methods block and are for one thread, except {@link #close}, which any thread may call to
 * abort them.
 */
public final class LeasequeryClient implements Closeable {
  /** The failure reason for a server that closes the connection before it sends anything. */
  public static final String CLOSED_AT_ONCE =
      "closed the connection without replying (possible causes: this host is not listed in the"
          + " server's leasequery.requestors, the role in the client certificate is not allowed to"
          + " query, or the server has reached its connection limit)";

  /** The number of messages matching no query that are ignored before the connection is closed. */
  public static final int STRAY_MESSAGES_MAX = 1_000;

  /** The TCP port of bulk leasequery (RFC 5460 5.6). */
  public static final int PORT = 547;

  /** The TCP port on which Bindery nodes answer over TLS. No standard assigns one. */
  public static final int TLS_PORT = 5_473;

  // The maximum total bytes of unanswered queries, unless a single query is larger. They fit in
  // {@link ServerConnector#SEND_BUFFER_SIZE}, so sending never blocks and needs no timeout of its
  // own: a stalled server is detected by the missing answer.
  private static final int UNANSWERED_SIZE_MAX = 64 * 1_024;

  private final HostPort server;
  private final ClientOptions options;
  private final ExchangeObserver observer;
  private final Socket socket;
  private final FrameReader frames;

  /** Keyed by transaction-id; empty between calls of {@link #ask}. */
  private final Map<Integer, OutstandingQuery> outstanding = new HashMap<>();

  private PipelinePolicy pipelinePolicy;
  private int outstandingMax;
  private int unansweredSize;
  private int strayMessages;
  private boolean hasAnswered;
  private int nextTransactionId = new SecureRandom().nextInt(LeaseQuery.TRANSACTION_ID_MAX + 1);
  private Optional<String> sendBlockedReason = Optional.empty();

  /** Ensures that the observer is notified once, whichever thread closes. */
  private final AtomicBoolean isClosed = new AtomicBoolean();

  private LeasequeryClient(
      ServerConnector.Connection connection, ClientOptions options, ExchangeObserver observer) {
    this.server = connection.server();
    this.options = options;
    this.observer = observer;
    outstandingMax = options.outstandingMax();
    pipelinePolicy = (query, reply) -> options.outstandingMax();
    this.socket = connection.layered();
    this.frames = new FrameReader(connection, options.dataTimeout(), observer);
    observer.opened(
        (InetSocketAddress) socket.getLocalSocketAddress(),
        (InetSocketAddress) socket.getRemoteSocketAddress());
  }

  /**
   * Connects to the first server that can be reached, trying each address of each in turn.
   *
   * @param servers at least one, in order of preference
   * @throws UnreachableException if none can be reached
   */
  public static LeasequeryClient connect(List<HostPort> servers, ClientOptions options)
      throws UnreachableException {
    return connect(servers, options, ExchangeObserver.NONE);
  }

  /**
   * Connects like {@link #connect(List, ClientOptions)}, with an observer.
   *
   * @param observer receives all bytes sent and received, on the threads that use the connection
   */
  public static LeasequeryClient connect(
      List<HostPort> servers, ClientOptions options, ExchangeObserver observer)
      throws UnreachableException {
    return connect(servers, options, observer, socket -> {});
  }

  /**
   * Connects in a way that the caller can abort.
   *
   * @param onSocketCreated receives each socket before it connects; closing the socket from any
   *     thread aborts the attempt
   */
  static LeasequeryClient connect(
      List<HostPort> servers,
      ClientOptions options,
      ExchangeObserver observer,
      Consumer<Socket> onSocketCreated)
      throws UnreachableException {
    return new LeasequeryClient(
        new ServerConnector(options, onSocketCreated).connect(servers), options, observer);
  }

  void setPipelinePolicy(PipelinePolicy policy) {
    pipelinePolicy = policy;
  }

  /** Returns the connected server. */
  public HostPort server() {
    return server;
  }

  /**
   * Returns a transaction-id that this connection has not used recently. It cycles through all 2^24
   * values.
   */
  public int nextTransactionId() {
    nextTransactionId = (nextTransactionId + 1) & LeaseQuery.TRANSACTION_ID_MAX;
    return nextTransactionId;
  }

  /** Returns whether the connection is open and can still send queries. */
  public boolean isUsable() {
    return sendBlockedReason.isEmpty() && !isClosed.get();
  }

  /**
   * Returns the number of messages that were ignored because they matched no outstanding query
   * (R-08).
   */
  public int strayMessages() {
    return strayMessages;
  }

  /**
   * Sends one query, and returns normally only if its answer was complete.
   *
   * @param receiver receives the data as it arrives
   * @throws QueryFailedException if the query was refused, terminated or answered in part
   */
  public void fetch(LeaseQuery query, AnswerReceiver receiver) throws QueryFailedException {
    QueryResult result = ask(query, receiver);
    if (!result.isComplete()) {
      throw new QueryFailedException(query, result, Optional.of(server));
    }
  }

  /**
   * Sends one query and reads its answer to the end. Only the result reports a failure; see {@link
   * #fetch}.
   *
   * @param receiver receives the data as it arrives
   */
  public QueryResult ask(LeaseQuery query, AnswerReceiver receiver) {
    return ask(List.of(query), receiver).get(0);
  }

  /**
   * Pipelines several queries and reads all answers, which the server may interleave. At most
   * {@link ClientOptions#outstandingMax} queries are unanswered at a time.
   *
   * <p>If the connection fails, violates the protocol or stalls, all unanswered and
   * later queries are INCOMPLETE.
   *
   * @param queries each with its own transaction-id
   * @param receiver receives the data as it arrives; an exception from it closes the connection and
   *     propagates
   * @return one result for each query, in the order of the queries
   * @throws IllegalArgumentException if two queries have the same transaction-id, or one is too
   *     large for a message
   */
  public List<QueryResult> ask(List<LeaseQuery> queries, AnswerReceiver receiver) {
    checkTransactionIds(queries);
    Map<Integer, QueryResult> results = new HashMap<>();
    Queue<LeaseQuery> waiting = new ArrayDeque<>(queries);
    boolean finished = false;
    try {
      while (results.size() < queries.size()) {
        send(waiting, receiver, results);
        if (!outstanding.isEmpty()) {
          read(results);
        }
      }
      finished = true;
    } finally {
      if (!finished) { // the receiver threw, so the remaining answers cannot be delivered
        abort("the answer receiver threw an exception", results);
      }
    }
    return queries.stream()
        .map(query -> Objects.requireNonNull(results.get(query.transactionId())))
        .toList();
  }

  private static void checkTransactionIds(List<LeaseQuery> queries) {
    Set<Integer> used = new HashSet<>();
    for (LeaseQuery query : queries) {
      if (!used.add(query.transactionId())) {
        throw new IllegalArgumentException(
            "two queries have the same transaction-id "
                + query.transactionId()
                + " (expected unique ids)");
      }
    }
  }

  /**
   * Sends queries up to the outstanding limit. Fails all waiting queries if sending is impossible.
   */
  private void send(
      Queue<LeaseQuery> waiting, AnswerReceiver receiver, Map<Integer, QueryResult> results) {
    if (sendBlockedReason.isEmpty() && !waiting.isEmpty() && outstanding.size() < outstandingMax) {
      try {
        write(waiting, receiver);
      } catch (IOException e) { // answers in flight can still be read
        sendBlockedReason =
            Optional.of("cannot send to " + server + ": " + options.layer().explain(e));
      }
    }
    while (sendBlockedReason.isPresent()
        && !waiting.isEmpty()
        && outstanding.size() < outstandingMax) {
      LeaseQuery query = waiting.remove();
      results.put(
          query.transactionId(),
          new OutstandingQuery(query, 0, receiver)
              .abort("the query was not sent: " + sendBlockedReason.get()));
    }
  }

  // With a single write, the queries fill few packets and reach the server together.
  private void write(Queue<LeaseQuery> waiting, AnswerReceiver receiver) throws IOException {
    List<byte[]> encoded = new ArrayList<>();
    ByteArrayOutputStream joined = new ByteArrayOutputStream();
    for (LeaseQuery query : waiting) {
      if (outstanding.size() + encoded.size() >= outstandingMax) {
        break;
      }
      byte[] frame = QueryEncoder.encode(query);
      int size = unansweredSize + joined.size();
      if (size > 0 && size + frame.length > UNANSWERED_SIZE_MAX) {
        break;
      }
      encoded.add(frame);
      joined.writeBytes(frame);
    }
    joined.writeTo(socket.getOutputStream());
    for (byte[] frame : encoded) {
      observer.sent(frame);
      LeaseQuery query = waiting.remove();
      outstanding.put(query.transactionId(), new OutstandingQuery(query, frame.length, receiver));
      unansweredSize += frame.length;
    }
    if (waiting.isEmpty() && options.halfClose()) {
      socket.shutdownOutput();
      sendBlockedReason = Optional.of("the connection was half-closed after the previous query");
    }
  }

  /**
   * Subscribes to changes and reads until the server, a failure or the handler ends the
   * subscription (RFC 7653 8). Then closes the connection.
   *
   * @param handler receives each message as it arrives, and returns false to stop. An exception
   *     from it closes the connection and propagates
   * @return a sentence that explains why the subscription ended
   */
  public String follow(ActiveQuery query, Predicate<ServerMessage> handler) {
    try {
      byte[] frame = QueryEncoder.encode(query);
      socket.getOutputStream().write(frame);
      observer.sent(frame);
      while (true) {
        Optional<String> endReason = awaitMessage();
        if (endReason.isPresent()) {
          return endReason.get();
        }
        if (frames.transactionId() != query.transactionId()) {
          if (++strayMessages > STRAY_MESSAGES_MAX) {
            return tooManyStrayMessagesReason();
          }
          continue;
        }
        hasAnswered = true;
        if (!handler.test(
            ReplyDecoder.decodeActive(
                frames.buffer(), frames.offset(), frames.length(), query.requestor()))) {
          return "this client closed the connection to " + server;
        }
      }
    } catch (MalformedMessageException e) {
      return malformedMessageReason(e);
    } catch (IOException e) {
      return "cannot send to " + server + ": " + options.layer().explain(e);
    } finally {
      close();
    }
  }

  private void read(Map<Integer, QueryResult> results) {
    try {
      Optional<String> endReason = awaitMessage();
      if (endReason.isPresent()) {
        abort(endReason.get(), results);
      } else {
        accept(results);
      }
    } catch (MalformedMessageException e) {
      abort(malformedMessageReason(e), results);
    }
  }

  private String malformedMessageReason(MalformedMessageException e) {
    return "malformed message from " + server + ": " + e.getMessage();
  }

  /** Waits for the next message. Returns empty if one arrived, otherwise the reason. */
  private Optional<String> awaitMessage() {
    try {
      return frames.next()
          ? Optional.empty()
          : Optional.of(
              server
                  + (hasAnswered || strayMessages > 0
                      ? " closed the connection before the answer was complete"
                      : " " + CLOSED_AT_ONCE));
    } catch (SocketTimeoutException e) {
      if (isOtherProtocol()) {
        return Optional.of(otherProtocolMessage());
      }
      String within = DurationText.ofTimeout(options.dataTimeout());
      // If the path drops large packets, even the first message of a large answer is lost.
      String hint =
          hasAnswered
              ? ""
              : " (check that this is the bulk leasequery port, and check the MTU of the path)";
      return Optional.of(
          "timeout: no complete message from " + server + " within " + within + hint);
    } catch (IOException e) {
      if (isClosed.get()) { // by another thread
        return Optional.of("this client closed the connection to " + server);
      }
      if (isOtherProtocol()) {
        return Optional.of(otherProtocolMessage());
      }
      boolean suggestsWrongPort = e instanceof ProtocolException || e instanceof EOFException;
      return Optional.of(
          "the connection to "
              + server
              + " failed: "
              + options.layer().explain(e)
              + (suggestsWrongPort ? wrongPortHint() : ""));
    }
  }

  /** Returns a hint to check the port if no message has matched a query yet. */
  private String wrongPortHint() {
    return hasAnswered ? "" : " (check that this is the bulk leasequery port)";
  }

  private String otherProtocolMessage() {
    return server
        + " speaks "
        + frames.otherProtocol().orElse("another protocol")
        + ", not bulk leasequery (a node serves leasequery at "
        + DevPorts.leasequeryBeside(server.port())
        + ")";
  }

  /**
   * Returns whether the port speaks another protocol than leasequery, so that retrying is useless.
   */
  boolean isOtherProtocol() {
    return !hasAnswered && frames.otherProtocol().isPresent();
  }

  private void accept(Map<Integer, QueryResult> results) throws MalformedMessageException {
    int transactionId = frames.transactionId();
    OutstandingQuery query = outstanding.get(transactionId);
    if (query == null) {
      acceptStray(transactionId, results);
      return;
    }
    hasAnswered = true;
    ServerMessage message =
        ReplyDecoder.decode(
            frames.buffer(), frames.offset(), frames.length(), query.query().requestor());
    if (message instanceof ServerMessage.Reply reply) {
      int limit = pipelinePolicy.outstandingMax(query.query(), reply);
      if (limit < 1) {
        throw new IllegalArgumentException(
            "the pipeline policy allows " + limit + " queries (expected at least 1)");
      }
      outstandingMax = limit;
    }
    Optional<QueryResult> result = query.accept(message);
    if (result.isPresent()) {
      results.put(transactionId, result.get());
      outstanding.remove(transactionId);
      unansweredSize -= query.size();
    }
  }

  private void acceptStray(int transactionId, Map<Integer, QueryResult> results) {
    strayMessages++;
    MessageType type = new MessageType(frames.type());
    if (type.equals(MessageType.LEASEQUERY_DONE)) {
      abort(
          server
              + " sent a "
              + type
              + " with transaction-id "
              + transactionId
              + ", which matches no outstanding query"
              + wrongPortHint(),
          results);
    } else if (strayMessages > STRAY_MESSAGES_MAX) {
      abort(tooManyStrayMessagesReason(), results);
    }
  }

  private String tooManyStrayMessagesReason() {
    return server
        + " sent "
        + strayMessages
        + " messages that match no outstanding query"
        + wrongPortHint();
  }

  private void abort(String reason, Map<Integer, QueryResult> results) {
    outstanding.forEach((id, query) -> results.put(id, query.abort(reason)));
    outstanding.clear();
    sendBlockedReason = Optional.of(reason);
    close();
  }

  /** Closes the connection. Closing it again does nothing. */
  @Override
  public void close() {
    try {
      socket.close();
    } catch (IOException e) {
      // The connection is closed anyway, and no received data depends on it.
    }
    if (isClosed.compareAndSet(false, true)) {
      observer.closed();
    }
  }
}

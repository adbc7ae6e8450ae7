package bindery.feed;

import bindery.base.PlainName;
import bindery.base.Scheduler;
import bindery.feed.BatchSegment.Commit;
import bindery.grpc.ApiCaller;
import bindery.grpc.ApiServer;
import bindery.grpc.ClientConnection;
import bindery.grpc.GrpcErrors;
import bindery.grpc.Proposer;
import bindery.grpc.RequestMessageGuard;
import bindery.log.v1.Command;
import bindery.log.v1.Item;
import bindery.log.v1.Result;
import bindery.model.Bytes;
import bindery.model.UpdateLimits;
import bindery.raft.model.CommandLevel;
import bindery.raft.model.ProposalPriority;
import bindery.store.StoreView;
import bindery.util.Plural;
import bindery.v1.Batch;
import bindery.v1.CheckFeederResponse;
import bindery.v1.Exchange;
import bindery.v1.FeedRequest;
import bindery.v1.FeedResponse;
import bindery.v1.ItemWarning;
import bindery.v1.Open;
import bindery.v1.Opened;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles one feeder's gRPC stream: opens its session, queues its batches and acknowledges them.
 *
 * <p>Requests one message at a time, and only while unacknowledged data is within the stream's and
 * the node's budgets and the feeder reads its acknowledgements. Otherwise HTTP/2 flow control slows
 * the feeder. Requests arrive on one gRPC thread at a time, commits on the batcher's thread.
 */
final class FeedSession implements StreamObserver<FeedRequest>, SessionQueue.Receiver {
  private static final Logger LOG = LoggerFactory.getLogger(FeedSession.class);

  private enum State {
    /** Waiting for the Open request. */
    NEW,
    /** The session has been proposed. */
    OPENING,
    OPEN,
    /** Further requests are ignored. */
    CLOSED
  }

  private final Scheduler scheduler;
  private final Proposer proposer;
  private final ProposalBatcher batcher;
  private final ByteBudget budget;
  private final FeedLimits limits;
  private final FeedMetrics metrics;
  private final SessionRegistry registry;
  private final Supplier<StoreView> views;
  private final Supplier<ByteString> clusterDuid;
  private final CheckFeederHandler checks;
  private final ApiCaller caller;
  private final ClientConnection client;
  private final ServerCallStreamObserver<FeedResponse> feeder;
  private final Consumer<FeedSession> onClose;

  @GuardedBy("this") private State state = State.NEW;

  @GuardedBy("this") private @Nullable SessionQueue queue;

  @GuardedBy("this") private @Nullable SessionActivity activity;

  @GuardedBy("this") private @Nullable UnchangedFilter unchangedFilter;

  @GuardedBy("this") private @Nullable OlderVersionCounter olderVersions;

  @GuardedBy("this") private long nextSequence;

  @GuardedBy("this") private StreamPriorityTracker priorityTracker = new StreamPriorityTracker(false);

  @GuardedBy("this") private final Deque<PendingBatch> pending = new ArrayDeque<>();

  @GuardedBy("this") private long pendingBytes;

  @GuardedBy("this") private boolean isMessageRequested; // a message was requested and has not arrived

  @GuardedBy("this") private boolean isWaitingForBudget;

  @GuardedBy("this") private boolean halfClosed;

  // True for an import that a running feeder will undo.
  private volatile boolean removesNothing;

  /** Creates the handler of a new stream, which calls {@code onClose} exactly once. */
  FeedSession(
      FeedContext context,
      CheckFeederHandler checks,
      ApiCaller caller,
      ClientConnection client,
      ServerCallStreamObserver<FeedResponse> feeder,
      Consumer<FeedSession> onClose) {
    scheduler = context.scheduler();
    proposer = context.proposer();
    batcher = context.batcher();
    budget = context.budget();
    limits = context.limits();
    metrics = context.metrics();
    registry = context.registry();
    views = context.views();
    clusterDuid = context.clusterDuid();
    this.checks = checks;
    this.caller = caller;
    this.client = client;
    this.feeder = feeder;
    this.onClose = onClose;
  }

  /** Takes over the stream's flow control. Must be called within the service method. */
  void start() {
    metrics.sessionOpened();
    feeder.disableAutoRequest();
    feeder.setOnReadyHandler(this::requestNext);
    feeder.setOnCancelHandler(() -> close(RequestMessageGuard.cancellationStatus()));
    // An unreadable request closes the call without going through this session.
    feeder.setOnCloseHandler(() -> close(RequestMessageGuard.cancellationStatus()));
    feeder.request(1);
  }

  private synchronized void requestNext() {
    if (state != State.OPEN
        || isMessageRequested
        || isWaitingForBudget
        || halfClosed
        || pendingBytes >= limits.streamBytesMax()
        || pending.size() >= limits.streamBatchesMax()
        || !feeder.isReady()) {
      return;
    }
    if (budget.tryAdmit(priorityTracker.priority(), this::onBudgetAvailable)) {
      isMessageRequested = true;
      if (activity != null) {
        activity.onMessageRequested(scheduler.nanoTime());
      }
      feeder.request(1);
    } else {
      isWaitingForBudget = true;
    }
  }

  private void onBudgetAvailable() {
    synchronized (this) {
      isWaitingForBudget = false;
    }
    requestNext();
  }

  @Override
  public void onNext(FeedRequest request) {
    State current;
    synchronized (this) {
      isMessageRequested = false;
      if (activity != null) {
        activity.onMessageReceived();
      }
      current = state;
    }
    switch (current) {
      case NEW -> {
        if (request.hasOpen()) {
          open(request.getOpen());
        } else {
          closeAsInvalid(
              "the first request of the stream is " + request.getKindCase() + " (expected OPEN)");
        }
      }
      case OPENING ->
          closeAsInvalid(
              "received a request before the session was opened; wait for the Opened response");
      case OPEN -> {
        if (request.hasBatch()) {
          onBatch(request.getBatch());
        } else if (request.hasPing()) {
          requestNext();
        } else {
          closeAsInvalid(
              "received " + request.getKindCase() + " in an open session (expected BATCH)");
        }
      }
      case CLOSED -> {}
    }
  }

  private void closeAsInvalid(String message) {
    close(Status.INVALID_ARGUMENT.withDescription(message));
  }

  private void open(Open open) {
    if (!PlainName.matches(open.getSource()) || !PlainName.matches(open.getFeeder())) {
      closeAsInvalid(
          "invalid source \""
              + open.getSource()
              + "\" or feeder \""
              + open.getFeeder()
              + "\" (expected 1..64 characters of [A-Za-z0-9._-] each)");
      return;
    }
    if (!open.getGuestOf().isEmpty()
        && (!PlainName.matches(open.getGuestOf()) || open.getGuestOf().equals(open.getFeeder()))) {
      closeAsInvalid(
          "invalid guest_of (expected the name of another feeder: " + PlainName.WORDS + ")");
      return;
    }
    if (!caller.mayFeedAs(open.getSource())) {
      close(
          caller.deny(
              "feed as source " + open.getSource(), "a certificate that names this source"));
      return;
    }
    if (open.getEpoch() < 1) {
      closeAsInvalid("invalid epoch " + open.getEpoch() + " (expected 1..9223372036854775807)");
      return;
    }
    synchronized (this) {
      if (state != State.NEW) {
        return;
      }
      state = State.OPENING;
    }
    if (open.getInstance() == 0
        && open.getGuestOf().isEmpty()
        && !open.getDefersToRunningFeeder()) {
      proposeSession(open, CheckFeederResponse.getDefaultInstance());
    } else {
      var unused =
          checks
              .checkBefore(open, client)
              .whenComplete(
                  (previous, error) -> {
                    Status status =
                        error != null
                            ? GrpcErrors.of(error)
                            : CheckFeederHandler.admit(open, previous);
                    if (!status.isOk()) {
                      close(status);
                    } else if (!feeder.isCancelled()) {
                      proposeSession(open, previous);
                    }
                  });
    }
  }

  private void proposeSession(Open open, CheckFeederResponse previous) {
    removesNothing = open.getDefersToRunningFeeder() && previous.getHasRunningFeeder();
    Opened.Builder opened =
        Opened.newBuilder()
            .setGuest(!open.getGuestOf().isEmpty())
            .setRemovesNothing(removesNothing);
    if (open.getInstance() != 0) {
      opened.setPrevious(previous);
    }
    var unused =
        proposer
            .propose(
                Command.newBuilder()
                    .setLevel(CommandLevel.ANY)
                    .setOpenSession(CheckFeederHandler.toCommand(open, previous))
                    .build())
            .whenComplete((result, error) -> onOpened(open, opened, result, error));
  }

  private void onOpened(
      Open open, Opened.Builder opened, @Nullable Result result, @Nullable Throwable error) {
    if (error != null) {
      close(GrpcErrors.of(error));
    } else if (result == null || !result.hasOpen()) {
      close(
          result != null && result.hasRefusal()
              ? GrpcErrors.of(result.getRefusal())
              : Status.INTERNAL.withDescription(
                  "internal error: unexpected result for the request to open a session; try again, and report a bug"));
    } else if (result.getOpen().getIncarnation().isEmpty()) {
      // The incarnation assigned later would look like a restored cluster at the next Open.
      close(
          Status.UNAVAILABLE.withDescription(
              "the cluster has not finished bootstrapping; open the stream again"));
    } else if (LostUpdates.areShownBy(open, result.getOpen())) {
      var unused =
          LostUpdates.forceResync(proposer, open, result.getOpen()).thenAccept(this::close);
    } else {
      opened.setClusterDuid(clusterDuid.get());
      synchronized (this) {
        if (state != State.OPENING) {
          return;
        }
        state = State.OPEN;
        queue =
            new SessionQueue(
                open.getSource(),
                open.getFeeder(),
                result.getOpen().getSession(),
                open.getHost(),
                this);
        nextSequence = result.getOpen().getLastSequence() + 1;
        priorityTracker = new StreamPriorityTracker(result.getOpen().getSyncOpen());
        unchangedFilter =
            new UnchangedFilter(
                views, open.getSource(), open.getFeeder(), result.getOpen().getSession());
        olderVersions = new OlderVersionCounter(views, open, result.getOpen().getSession());
        activity =
            new SessionActivity(
                open,
                result.getOpen().getSession(),
                result.getOpen().getSyncOpen(),
                scheduler.instant(),
                scheduler.nanoTime());
        registry.add(open, activity, client, this::close);
        feeder.onNext(
            FeedResponse.newBuilder()
                .setOpened(
                    opened
                        .setSession(result.getOpen().getSession())
                        .setLastSequence(result.getOpen().getLastSequence())
                        .setIncarnation(result.getOpen().getIncarnation())
                        .setSyncOpen(result.getOpen().getSyncOpen())
                        .setRevision(result.getRevision()))
                .build());
        completeIfDone();
      }
      LOG.info(
          "event=feed-opened source={} feeder={} epoch={} session={} last_sequence={} address={} a"
              + " feeder opened a session; last_sequence is its last update that the cluster has"
              + " committed",
          open.getSource(),
          open.getFeeder(),
          open.getEpoch(),
          result.getOpen().getSession(),
          result.getOpen().getLastSequence(),
          client.address());
      requestNext();
    }
  }

  private void onBatch(Batch batch) {
    int count = batch.getItemsCount();
    int bytes = batch.getSerializedSize();
    int bytesMax = count == 1 ? UpdateLimits.BATCH_OF_ONE_BYTES_MAX : UpdateLimits.BATCH_BYTES_MAX;
    if (count < 1 || count > UpdateLimits.BATCH_ITEMS_MAX) {
      closeAsInvalid(
          "the batch has %s (expected 1..%s)"
              .formatted(Plural.of(count, "item"), UpdateLimits.BATCH_ITEMS_MAX));
      return;
    }
    if (bytes > bytesMax) {
      closeAsInvalid(
          "the batch of %s is too large: %s bytes (expected at most %s)"
              .formatted(Plural.of(count, "item"), bytes, bytesMax));
      return;
    }
    long first = batch.getFirstSequence();
    if (first < 1 || first > Long.MAX_VALUE - count) {
      closeAsInvalid(
          "first_sequence "
              + Long.toUnsignedString(first)
              + " is out of range (expected at least 1)");
      return;
    }
    MappedBatch mapped = map(removesNothing ? withIncompleteResyncs(batch) : batch);
    Optional<Status> refusal = olderVersions().refusal();
    if (refusal.isPresent()) {
      close(refusal.get());
      return;
    }
    long expected;
    String source;
    synchronized (this) {
      SessionQueue target = queue;
      if (state != State.OPEN || target == null || activity == null) {
        return;
      }
      expected = nextSequence;
      source = target.source();
      if (first <= expected) {
        activity.observe(batch, expected, scheduler.nanoTime());
        nextSequence = Math.max(expected, first + count);
        pending.add(new PendingBatch(first, count, bytes, mapped, scheduler.nanoTime()));
        pendingBytes += bytes;
        budget.acquire(bytes);
        batcher.add(target, mapped.segments());
      }
    }
    if (first > expected) {
      close(
          Status.ABORTED.withDescription(
              "gap in sequence numbers: the batch begins with "
                  + first
                  + " (expected at most "
                  + expected
                  + "); open the stream again and resend"));
      return;
    }
    batcher.drain();
    mapped.warnings().forEach(warning -> logWarning(source, batch, warning));
    requestNext();
  }

  private void logWarning(String source, Batch batch, ItemWarning warning) {
    Exchange exchange =
        batch.getItems((int) (warning.getSequence() - batch.getFirstSequence())).getExchange();
    LOG.warn(
        "event=feed_part_ignored source={} client={} {}; the leases are kept",
        source,
        Bytes.wrap(exchange.getClient().toByteArray()).hex(),
        warning.getMessage());
  }

  private static Batch withIncompleteResyncs(Batch batch) {
    Batch.Builder changed = batch.toBuilder();
    for (int i = 0; i < batch.getItemsCount(); i++) {
      if (batch.getItems(i).hasEndSync()) {
        changed.getItemsBuilder(i).getEndSyncBuilder().setIncomplete(true);
      }
    }
    return changed.build();
  }

  private MappedBatch map(Batch batch) {
    ProposalPriority priority;
    boolean isInResync;
    UnchangedFilter filter;
    synchronized (this) {
      isInResync = priorityTracker.observe(batch);
      priority = priorityTracker.priority();
      filter = Objects.requireNonNull(unchangedFilter, "the session is open");
    }
    long first = batch.getFirstSequence();
    return MappedBatch.map(
        batch,
        priority,
        items -> {
          if (!isInResync) {
            return filter.pass(first, items);
          }
          List<Item> filtered = filter.filter(first, items);
          olderVersions().count(first, filtered);
          return filtered;
        });
  }

  private synchronized OlderVersionCounter olderVersions() {
    return Objects.requireNonNull(olderVersions, "the session is open");
  }

  @Override
  public void onCommitted(BatchSegment segment, Commit commit) {
    long released = 0;
    synchronized (this) {
      PendingBatch oldest = pending.peek();
      if (state != State.OPEN || oldest == null || activity == null) {
        return;
      }
      if (oldest.recordCommit(segment, commit)) {
        pending.remove();
        pendingBytes -= oldest.bytes();
        released = oldest.bytes();
        oldest.recordMetrics(metrics, scheduler.nanoTime());
        activity.acknowledge(scheduler.nanoTime());
        feeder.onNext(FeedResponse.newBuilder().setAck(oldest.toAck()).build());
        completeIfDone();
      }
    }
    if (released > 0) {
      budget.release(released);
      requestNext();
    }
  }

  @Override
  public void onFailed(Status status) {
    close(status);
  }

  @Override
  public void onError(Throwable error) {
    close(Status.fromThrowable(error));
  }

  @Override
  public synchronized void onCompleted() {
    halfClosed = true;
    if (state == State.NEW) {
      close(
          Status.INVALID_ARGUMENT.withDescription(
              "the feeder closed the stream without sending a request (expected OPEN)"));
    } else {
      completeIfDone();
    }
  }

  @GuardedBy("this") private void completeIfDone() {
    if (halfClosed && state == State.OPEN && pending.isEmpty()) {
      close(Status.OK);
    }
  }

  /** Closes the stream with the status; later calls do nothing. */
  void close(Status status) {
    SessionQueue closedQueue;
    long released;
    synchronized (this) {
      if (state == State.CLOSED) {
        return;
      }
      state = State.CLOSED;
      if (activity != null) {
        boolean wasSilent = status.equals(RequestMessageGuard.CLIENT_SILENT);
        activity.end(
            scheduler.nanoTime() - (wasSilent ? ApiServer.CLIENT_SILENCE_MAX.toNanos() : 0));
      }
      closedQueue = queue;
      released = pendingBytes;
      pending.clear();
      pendingBytes = 0;
      if (status.isOk()) {
        feeder.onCompleted();
      } else if (!feeder.isCancelled()) {
        feeder.onError(status.asRuntimeException());
      }
    }
    if (closedQueue != null) {
      batcher.abandon(closedQueue);
      LOG.info(
          "event=feed-ended source={} feeder={} session={} status={} reason=\"{}\" a"
              + " feeder's stream to this node has closed; its committed updates are kept",
          closedQueue.source(),
          closedQueue.feeder(),
          closedQueue.session(),
          status.getCode(),
          status.isOk() ? "the feeder closed the stream normally" : status.getDescription());
    }
    if (released > 0) {
      budget.release(released);
    }
    metrics.sessionClosed();
    onClose.accept(this);
  }
}

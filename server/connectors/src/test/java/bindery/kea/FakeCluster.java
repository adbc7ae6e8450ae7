package bindery.kea;

import static org.awaitility.Awaitility.await;

import bindery.model.HostPort;
import bindery.v1.Ack;
import bindery.v1.AdminGrpc;
import bindery.v1.Alive;
import bindery.v1.Batch;
import bindery.v1.Conflict;
import bindery.v1.Coverage;
import bindery.v1.DeleteLinkRequest;
import bindery.v1.DeleteLinkResponse;
import bindery.v1.EndSync;
import bindery.v1.FeedGrpc;
import bindery.v1.FeedRequest;
import bindery.v1.FeedResponse;
import bindery.v1.Finding;
import bindery.v1.Item;
import bindery.v1.ItemResult;
import bindery.v1.ItemResult.Outcome;
import bindery.v1.LeaseUpdate;
import bindery.v1.Link;
import bindery.v1.ListLinksRequest;
import bindery.v1.ListLinksResponse;
import bindery.v1.Open;
import bindery.v1.Opened;
import bindery.v1.PutLinkRequest;
import bindery.v1.PutLinkResponse;
import bindery.v1.RejectReason;
import bindery.v1.ReportFindingsRequest;
import bindery.v1.ReportFindingsResponse;
import bindery.v1.StatusRequest;
import bindery.v1.StatusResponse;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/**
 * Simulates a cluster's gRPC API on loopback for one feeder, with the real rules for sessions and
 * resyncs. Tests can delay acknowledgements, simulate a restore or fence the feeder.
 */
public final class FakeCluster implements AutoCloseable {
  @GuardedBy("this") private long highestLagMillis = -1;

  @GuardedBy("this") private final FakeLeaseStore leases = new FakeLeaseStore();

  @GuardedBy("this") private final List<Item> items = new ArrayList<>();

  @GuardedBy("this") private final List<Open> opens = new ArrayList<>();

  @GuardedBy("this") private final List<Integer> syncPermilles = new ArrayList<>();

  @GuardedBy("this") private final Map<String, Link> links = new TreeMap<>();

  @GuardedBy("this") private boolean mayDelete = true;

  @GuardedBy("this") private Function<Link, Optional<String>> linkValidator = link -> Optional.empty();

  @GuardedBy("this") private final Deque<Runnable> acks = new ArrayDeque<>();

  @GuardedBy("this") private final List<StreamObserver<FeedResponse>> streams = new ArrayList<>();

  @GuardedBy("this") private boolean areAcksPaused;

  @GuardedBy("this") private boolean isLosingRejection;

  private volatile boolean isOverLimit;

  @GuardedBy("this") private long epoch;

  @GuardedBy("this") private long lastSequence;

  @GuardedBy("this") private long sourceClockMillis;

  @GuardedBy("this") private ByteString incarnation = ByteString.copyFromUtf8("the first of them");

  private final Server server;
  private final AtomicInteger refusedStreams = new AtomicInteger();
  private volatile Status refusal = Status.OK;

  private volatile List<Finding> findings = List.of();

  public FakeCluster() throws IOException {
    server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(new Feed())
            .addService(new Admin())
            .intercept(new RefusingInterceptor())
            .build()
            .start();
  }

  public HostPort address() {
    return HostPort.parse("127.0.0.1:" + server.getPort());
  }

  /** Returns the numbers of the active leases. */
  public synchronized Set<Integer> activeLeases() {
    return leases.activeLeases();
  }

  /** Returns the items received, in order, except the coverage that feeders send periodically. */
  public synchronized List<Item> items() {
    return items.stream().filter(item -> !item.hasCoverage()).toList();
  }

  public synchronized List<Coverage> coverage() {
    return items.stream().filter(Item::hasCoverage).map(Item::getCoverage).toList();
  }

  public synchronized long exchanges() {
    return items.stream().filter(Item::hasExchange).count();
  }

  /** Returns the last EndSync, if any. */
  public synchronized Optional<EndSync> lastEndSync() {
    return items.stream().filter(Item::hasEndSync).map(Item::getEndSync).reduce((a, b) -> b);
  }

  /** Returns the last EndSync of a resync that began after the first {@code syncs} ones. */
  public synchronized Optional<EndSync> lastEndSyncAfter(long syncs) {
    long begun = 0;
    Optional<EndSync> last = Optional.empty();
    for (Item item : items) {
      begun += item.hasBeginSync() ? 1 : 0;
      last = item.hasEndSync() && begun > syncs ? Optional.of(item.getEndSync()) : last;
    }
    return last;
  }

  /** Returns the last heartbeat, if any. */
  public synchronized Optional<Alive> lastHeartbeat() {
    return items.stream().filter(Item::hasAlive).map(Item::getAlive).reduce((a, b) -> b);
  }

  public synchronized long syncs() {
    return items.stream().filter(Item::hasBeginSync).count();
  }

  public synchronized long heartbeats() {
    return items.stream().filter(Item::hasAlive).count();
  }

  public synchronized List<Open> opens() {
    return List.copyOf(opens);
  }

  public synchronized Set<String> links() {
    return Set.copyOf(links.keySet());
  }

  /** Refuses every link for which the function returns a reason. */
  public synchronized void validateLinksWith(Function<Link, Optional<String>> validator) {
    linkValidator = validator;
  }

  /** Refuses link deletions, as the cluster does for a feeder. */
  public synchronized void refuseDeletions() {
    mayDelete = false;
  }

  /** Stores a link as if another client had put it. */
  public synchronized void addLink(Link link) {
    links.put(link.getName(), link.toBuilder().setVersion(1).build());
  }

  /** Returns the resync progress of each batch that reported one. */
  public synchronized List<Integer> syncPermilles() {
    return List.copyOf(syncPermilles);
  }

  public synchronized long sourceClockMillis() {
    return sourceClockMillis;
  }

  /** Keeps applying items but delays their acknowledgements. */
  public synchronized void pauseAcks() {
    areAcksPaused = true;
  }

  /** Sends the delayed acknowledgements and stops delaying. */
  public synchronized void resumeAcks() {
    areAcksPaused = false;
    while (!acks.isEmpty()) {
      acks.remove().run();
    }
  }

  /**
   * Resumes the acknowledgements in a later second than that in which the first resync began.
   *
   * @return that later second, since 1970
   */
  public long resumeAcksAfterResyncBegan() {
    await().until(() -> syncs() > 0);
    long began = Instant.now().getEpochSecond();
    long resumed = await().until(() -> Instant.now().getEpochSecond(), second -> second > began);
    resumeAcks();
    return resumed;
  }

  /** Drops the connection instead of acknowledging the next rejection. */
  public synchronized void loseRejection() {
    isLosingRejection = true;
  }

  /** Simulates a restore from an empty snapshot. */
  public synchronized void restore() {
    incarnation = ByteString.copyFromUtf8("another than that");
    epoch = 0;
    lastSequence = 0;
    leases.clear();
    closeStreams(Status.UNAVAILABLE.withDescription("restored"));
  }

  /** Simulates another feeder opening a session with a higher epoch. */
  public synchronized void fence() {
    epoch = Long.MAX_VALUE / 2;
    closeStreams(Status.FAILED_PRECONDITION.withDescription("held epoch " + epoch));
  }

  /** Ends open streams as a lost leader does, and refuses every new call until {@link #accept}. */
  public synchronized void refuse(Status status) {
    refusal = status;
    closeStreams(Status.UNAVAILABLE);
  }

  public void accept() {
    refusal = Status.OK;
  }

  /** Returns how many feed streams were refused. */
  public int refusedStreams() {
    return refusedStreams.get();
  }

  private final class RefusingInterceptor implements ServerInterceptor {
    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
        ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
      Status status = refusal;
      if (status.isOk()) {
        return next.startCall(call, headers);
      }
      if ("Stream".equals(call.getMethodDescriptor().getBareMethodName())) {
        refusedStreams.incrementAndGet();
      }
      call.close(status, new Metadata());
      return new ServerCall.Listener<>() {};
    }
  }

  /** Simulates a feeder that used another epoch while this one was stopped. */
  public synchronized void simulateOtherFeeder(long otherEpoch) {
    epoch = otherEpoch;
    lastSequence = 5;
  }

  @GuardedBy("this") private void closeStreams(Status status) {
    streams.forEach(stream -> stream.onError(status.asRuntimeException()));
    streams.clear();
    acks.clear();
  }

  @Override
  public void close() {
    server.shutdownNow();
  }

  private synchronized void onDisconnect(StreamObserver<FeedResponse> responses) {
    streams.remove(responses);
    acks.clear();
  }

  private synchronized void open(Open open, StreamObserver<FeedResponse> responses) {
    opens.add(open);
    if (open.getEpoch() < epoch) {
      responses.onError(
          Status.FAILED_PRECONDITION.withDescription("held epoch " + epoch).asRuntimeException());
      return;
    }
    if (open.getEpoch() > epoch) {
      epoch = open.getEpoch();
      lastSequence = 0;
    }
    streams.add(responses);
    responses.onNext(
        FeedResponse.newBuilder()
            .setOpened(
                Opened.newBuilder()
                    .setSession(opens.size())
                    .setLastSequence(lastSequence)
                    .setIncarnation(incarnation))
            .build());
  }

  /** Returns the highest lag that a batch has reported; -1 if none has. */
  public synchronized long highestLagMillis() {
    return highestLagMillis;
  }

  private synchronized void applyBatch(Batch batch, StreamObserver<FeedResponse> responses) {
    Ack.Builder ack =
        Ack.newBuilder().setThroughSequence(batch.getFirstSequence() + batch.getItemsCount() - 1);
    sourceClockMillis = batch.getSourceClockMillis();
    highestLagMillis = Math.max(highestLagMillis, batch.hasLagMillis() ? batch.getLagMillis() : -1);
    if (batch.hasSyncPermille()) {
      syncPermilles.add(batch.getSyncPermille());
    }
    for (int i = 0; i < batch.getItemsCount(); i++) {
      long sequence = batch.getFirstSequence() + i;
      if (sequence <= lastSequence) {
        ack.addResultsBuilder().setSequence(sequence).setOutcome(Outcome.SEEN_BEFORE);
        continue;
      }
      if (sequence != lastSequence + 1) {
        throw new IllegalStateException("a gap: " + sequence + " after " + lastSequence);
      }
      lastSequence = sequence;
      items.add(batch.getItems(i));
      Optional<Conflict> conflict = leases.conflictOf(batch.getItems(i).getExchange());
      Outcome outcome = apply(batch.getItems(i));
      if (conflict.isPresent()) {
        ack.addResultsBuilder()
            .setSequence(sequence)
            .setOutcome(Outcome.ACCEPTED)
            .addConflicts(conflict.get());
      }
      if (outcome != Outcome.OUTCOME_UNSPECIFIED) {
        ItemResult.Builder result = ack.addResultsBuilder().setSequence(sequence);
        result.setOutcome(outcome);
        if (outcome == Outcome.REJECTED) {
          reject(batch.getItems(i), result);
        }
      }
    }
    if (isLosingRejection
        && ack.getResultsList().stream()
            .anyMatch(itemResult -> itemResult.getOutcome() == Outcome.REJECTED)) {
      isLosingRejection = false;
      closeStreams(Status.UNAVAILABLE.withDescription("the node has stopped"));
      return;
    }
    Runnable send = () -> responses.onNext(FeedResponse.newBuilder().setAck(ack).build());
    if (areAcksPaused) {
      acks.add(send);
    } else {
      send.run();
    }
  }

  @GuardedBy("this") private Outcome apply(Item item) {
    if (item.hasBeginSync()) {
      leases.beginSync();
    } else if (item.hasEndSync()) {
      leases.endSync(item.getEndSync().getIncomplete());
    } else if (item.hasExchange()) {
      return leases.apply(item.getExchange());
    }
    return Outcome.OUTCOME_UNSPECIFIED;
  }

  /** Makes the rejected lease one of a client that has too many, instead of an invalid one. */
  public void rejectAsOverLimit() {
    isOverLimit = true;
  }

  private void reject(Item item, ItemResult.Builder result) {
    if (!isOverLimit) {
      result.setReason(RejectReason.BAD_CLIENT);
    } else if (item.getExchange().getLeases(0).getOperation() == LeaseUpdate.Operation.SEEN) {
      result.setOutcome(Outcome.STALE);
    } else {
      result.setReason(RejectReason.TOO_MANY_LEASES);
    }
  }

  /** Returns the findings that a feeder has last reported. */
  public List<Finding> findings() {
    return findings;
  }

  private final class Feed extends FeedGrpc.FeedImplBase {
    @Override
    public StreamObserver<FeedRequest> stream(StreamObserver<FeedResponse> responses) {
      // Makes responding to a disconnected feeder harmless.
      ((ServerCallStreamObserver<FeedResponse>) responses).setOnCancelHandler(() -> {});
      return new StreamObserver<>() {
        @Override
        public void onNext(FeedRequest request) {
          if (request.hasOpen()) {
            open(request.getOpen(), responses);
          } else {
            applyBatch(request.getBatch(), responses);
          }
        }

        @Override
        public void onError(Throwable error) {
          onDisconnect(responses);
        }

        @Override
        public void onCompleted() {
          onDisconnect(responses);
          responses.onCompleted();
        }
      };
    }

    @Override
    public void reportFindings(
        ReportFindingsRequest request, StreamObserver<ReportFindingsResponse> response) {
      findings = request.getFindingsList();
      response.onNext(ReportFindingsResponse.getDefaultInstance());
      response.onCompleted();
    }

    @Override
    public void putLink(PutLinkRequest request, StreamObserver<PutLinkResponse> response) {
      synchronized (FakeCluster.this) {
        Optional<String> refusal = linkValidator.apply(request.getLink());
        if (refusal.isPresent()) {
          response.onError(
              Status.PERMISSION_DENIED.withDescription(refusal.get()).asRuntimeException());
          return;
        }
        Link stored = links.getOrDefault(request.getLink().getName(), Link.getDefaultInstance());
        boolean isTaken =
            links.values().stream()
                .filter(other -> !other.getName().equals(stored.getName()))
                .flatMap(other -> other.getSubnetsList().stream())
                .anyMatch(request.getLink().getSubnetsList()::contains);
        if (isTaken || stored.getVersion() != request.getExpectedVersion()) {
          response.onError(
              Status.FAILED_PRECONDITION
                  .withDescription(request.getLink() + " upon " + links)
                  .asRuntimeException());
          return;
        }
        Link link = request.getLink().toBuilder().setVersion(stored.getVersion() + 1).build();
        links.put(link.getName(), link);
        response.onNext(PutLinkResponse.newBuilder().setLink(link).build());
      }
      response.onCompleted();
    }

    @Override
    public void deleteLink(DeleteLinkRequest request, StreamObserver<DeleteLinkResponse> response) {
      synchronized (FakeCluster.this) {
        if (mayDelete) {
          links.remove(request.getName());
          response.onNext(DeleteLinkResponse.getDefaultInstance());
        } else {
          response.onError(
              Status.PERMISSION_DENIED
                  .withDescription("feeder kea1 may not DeleteLink")
                  .asRuntimeException());
          return;
        }
      }
      response.onCompleted();
    }

    @Override
    public void listLinks(ListLinksRequest request, StreamObserver<ListLinksResponse> response) {
      synchronized (FakeCluster.this) {
        response.onNext(ListLinksResponse.newBuilder().addAllLinks(links.values()).build());
      }
      response.onCompleted();
    }
  }

  private static final class Admin extends AdminGrpc.AdminImplBase {
    @Override
    public void status(StatusRequest request, StreamObserver<StatusResponse> response) {
      response.onNext(
          StatusResponse.newBuilder()
              .setLeader("n1")
              .putSettings("source-silent-after", "1s")
              .build());
      response.onCompleted();
    }
  }
}

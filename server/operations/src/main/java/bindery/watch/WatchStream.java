package bindery.watch;

import bindery.grpc.BlockingResponseStream;
import bindery.log.v1.Link;
import bindery.model.DhcpTime;
import bindery.model.LeaseKey;
import bindery.store.ChangeSource;
import bindery.store.StoreView;
import bindery.store.model.Topology;
import bindery.store.row.AnswerClocks;
import bindery.store.row.BindingState;
import bindery.store.row.StoredLease;
import bindery.store.scan.BindingCursor;
import bindery.store.scan.StoredBinding;
import bindery.v1.LeaseChange;
import bindery.v1.LeaseKind;
import bindery.v1.WatchRequest;
import bindery.v1.WatchResponse;
import bindery.v1.WatchedLease;
import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Serves one gRPC Watch call: sends the current leases if requested, then each change, with flow
 * control. Runs on its own thread.
 */
final class WatchStream {
  private static final int CHANGES_PER_RESPONSE = 200;
  // Limits how long the pinned snapshot can block cleanup.
  private static final long SNAPSHOT_MINUTES_MAX = 10;

  private final WatchRequest request;
  private final LeaseChangeBuffer history;
  private final Supplier<StoreView> views;
  private final BlockingResponseStream<WatchResponse> response;
  private final WatchTimeouts timeouts;
  private AnswerClocks sentClocks = AnswerClocks.NONE;
  private long sentNanos = System.nanoTime();

  WatchStream(
      WatchRequest request,
      LeaseChangeBuffer history,
      Supplier<StoreView> views,
      ServerCallStreamObserver<WatchResponse> response,
      WatchTimeouts timeouts) {
    this.request = request;
    this.timeouts = timeouts;
    this.history = history;
    this.views = views;
    this.response = new BlockingResponseStream<>(response, timeouts.sendTimeout(), history::wake);
  }

  /** Streams until the client disconnects, or throws the gRPC status that ends the stream. */
  void run() throws InterruptedException {
    if (request.getHeld() && request.getAfterRevision() != 0) {
      throw Status.INVALID_ARGUMENT
          .withDescription(
              "the request sets both after_revision and held (expected at most one of them)")
          .asRuntimeException();
    }
    try {
      streamChanges();
    } catch (LeaseChangeBuffer.CompactedException e) {
      throw Status.OUT_OF_RANGE.withDescription(e.getMessage()).asRuntimeException();
    }
  }

  private void streamChanges() throws LeaseChangeBuffer.CompactedException, InterruptedException {
    WatchFilter filter;
    long deliveredRevision;
    long next;
    try (StoreView view = views.get()) {
      filter = WatchFilter.of(request, view.topology());
      deliveredRevision =
          request.getAfterRevision() == 0 ? view.revision() : request.getAfterRevision();
      next = history.positionAfter(deliveredRevision);
      if (request.getHeld()) {
        sentClocks = view.clocks();
        sendCurrentLeases(filter, view);
      }
    }
    long lastProgressNanos = System.nanoTime();
    long seenMillis = 0;
    while (!response.isCancelled()) {
      LeaseChangeBuffer.Batch batch =
          history.read(
              next,
              deliveredRevision,
              CHANGES_PER_RESPONSE,
              timeouts.heartbeatInterval().toMillis(),
              response::isCancelled);
      if (sentClocks.isUncertain() && batch.newestMillis() / 1_000 != seenMillis / 1_000) {
        checkSentLifetimes();
      }
      if (batch.newestMillis() != seenMillis) {
        seenMillis = batch.newestMillis();
        lastProgressNanos = System.nanoTime();
      } else if (System.nanoTime() - lastProgressNanos > timeouts.stallTimeout().toNanos()) {
        throw Status.UNAVAILABLE
            .withDescription(ChangeSource.STALL_REASON + "; connect to another node")
            .asRuntimeException();
      }
      long from = deliveredRevision;
      List<LeaseChangeBuffer.Change> matching =
          batch.changes().stream()
              .filter(change -> change.revision() > from && filter.matches(change))
              .toList();
      send(matching, batch);
      next = batch.next();
      deliveredRevision = Math.max(deliveredRevision, batch.revision());
    }
  }

  /** Ends the stream if the leases were sent by an uncertain clock that has been corrected. */
  private void checkSentLifetimes() {
    try (StoreView view = views.get()) {
      if (view.clocks().hasSteppedSince(sentClocks)) {
        throw Status.OUT_OF_RANGE
            .withDescription(
                "compacted: a DHCPv6 server's clock has corrected the lifetimes that were sent; call again with held")
            .asRuntimeException();
      }
    }
  }

  private void sendCurrentLeases(WatchFilter filter, StoreView view) throws InterruptedException {
    Topology links = view.topology();
    long now = view.clusterTime().second();
    long deadlineNanos = System.nanoTime() + TimeUnit.MINUTES.toNanos(SNAPSHOT_MINUTES_MAX);
    WatchResponse.Builder builder = WatchResponse.newBuilder();
    try (BindingCursor cursor = view.scan(filter.selector(), true, now)) {
      while (cursor.next()) {
        StoredBinding binding = view.binding(cursor.key()).orElseThrow();
        BindingState state = binding.state();
        for (StoredLease lease : state.storedLeases()) {
          if (lease.validEnd() > now) {
            LeaseChangeBuffer.LeaseState after =
                new LeaseChangeBuffer.LeaseState(binding.key(), state, lease);
            builder.addChanges(toLeaseChange(lease.key(), null, after, links));
          }
        }
        if (builder.getChangesCount() >= CHANGES_PER_RESPONSE) {
          if (!response.isReady()) {
            cursor.suspend(); // the send may block for long
          }
          send(builder);
          builder.clear();
          if (response.isCancelled()) {
            return;
          }
          if (System.nanoTime() - deadlineNanos > 0) {
            throw Status.ABORTED
                .withDescription(
                    "the client did not finish reading the current leases within "
                        + SNAPSHOT_MINUTES_MAX
                        + " minutes")
                .asRuntimeException();
          }
        }
      }
    }
    builder
        .setRevision(Math.max(0, view.revision()))
        .setTimeMillis(view.clusterTimeMillis())
        .setHeldTold(true);
    send(builder);
  }

  private void send(List<LeaseChangeBuffer.Change> changes, LeaseChangeBuffer.Batch batch)
      throws InterruptedException {
    WatchResponse.Builder builder =
        WatchResponse.newBuilder()
            .setRevision(Math.max(0, batch.revision()))
            .setTimeMillis(batch.timeMillis());
    if (!changes.isEmpty()) {
      try (StoreView view = views.get()) {
        Topology links = view.topology();
        changes.forEach(
            change ->
                builder.addChanges(
                    toLeaseChange(change.lease(), change.before(), change.after(), links)));
      }
    } else if (!batch.changes().isEmpty()
        && System.nanoTime() - sentNanos < timeouts.heartbeatInterval().toNanos()) {
      return; // the filter matched none of them
    }
    send(builder);
  }

  private void send(WatchResponse.Builder builder) throws InterruptedException {
    if (response.send(builder.build())) {
      sentNanos = System.nanoTime();
    }
  }

  private static LeaseChange toLeaseChange(
      LeaseKey lease,
      LeaseChangeBuffer.@Nullable LeaseState before,
      LeaseChangeBuffer.@Nullable LeaseState after,
      Topology links) {
    LeaseChange.Builder change =
        LeaseChange.newBuilder()
            .setKind(lease.kind() == LeaseKey.Kind.ADDRESS ? LeaseKind.ADDRESS : LeaseKind.PREFIX)
            .setAddress(ByteString.copyFrom(lease.prefix().address().toArray()))
            .setPrefixLength(lease.prefix().length());
    if (before != null) {
      change.setWas(toWatchedLease(before, links));
    }
    if (after != null) {
      change.setIs(toWatchedLease(after, links));
    }
    return change.build();
  }

  private static WatchedLease toWatchedLease(LeaseChangeBuffer.LeaseState state, Topology links) {
    Optional<Link> link = links.byId(state.key().link());
    WatchedLease.Builder lease =
        WatchedLease.newBuilder()
            .setClient(ByteString.copyFrom(state.key().client().octets().toArray()))
            .setLink(link.map(Link::getName).orElse(""))
            .setCltt(DhcpTime.toUnixSeconds(state.lease().cltt()))
            .setPreferredEnd(toUnixExpiry(state.lease().preferredEnd()))
            .setValidEnd(toUnixExpiry(state.lease().validEnd()))
            .setPoolId(state.lease().description().poolId())
            .setHostname(state.lease().description().hostname())
            .setHardwareAddress(ByteString.copyFrom(state.hardwareAddress().toArray()));
    state.relayIds().forEach(id -> lease.addRelayIds(ByteString.copyFrom(id.octets().toArray())));
    state.remoteIds().forEach(id -> lease.addRemoteIds(ByteString.copyFrom(id.octets().toArray())));
    return lease.build();
  }

  private static long toUnixExpiry(long time) {
    return time == Long.MAX_VALUE ? -1 : Math.max(0, DhcpTime.toUnixSeconds(time));
  }
}

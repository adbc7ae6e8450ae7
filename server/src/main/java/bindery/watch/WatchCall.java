package bindery.watch;

import bindery.grpc.PacedResponse;
import bindery.log.v1.Link;
import bindery.model.DhcpTime;
import bindery.model.LeaseKey;
import bindery.store.BindingCursor;
import bindery.store.BindingKey;
import bindery.store.BindingState;
import bindery.store.ChangeSource;
import bindery.store.HeldBinding;
import bindery.store.HeldLease;
import bindery.store.StoreView;
import bindery.store.Topology;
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
 * One call of who watches: what is held, if that is asked for, then each change, no faster than it
 * is taken. Runs on a thread of its own.
 */
final class WatchCall {
  private static final int CHANGES_A_RESPONSE = 200;
  // So long a snapshot may be kept from being cleaned up.
  private static final long HELD_MINUTES_MAX = 10;

  private final WatchRequest request;
  private final ChangeHistory history;
  private final Supplier<StoreView> views;
  private final PacedResponse<WatchResponse> response;
  private final WatchPatience patience;
  private long sentNanos = System.nanoTime();

  WatchCall(
      WatchRequest request,
      ChangeHistory history,
      Supplier<StoreView> views,
      ServerCallStreamObserver<WatchResponse> response,
      WatchPatience patience) {
    this.request = request;
    this.patience = patience;
    this.history = history;
    this.views = views;
    this.response = new PacedResponse<>(response, patience.untaken(), history::wake);
  }

  /**
   * Tells until the caller is gone.
   *
   * @throws io.grpc.StatusRuntimeException with why no more is told
   */
  void run() throws InterruptedException {
    if (request.getHeld() && request.getAfterRevision() != 0) {
      throw Status.INVALID_ARGUMENT
          .withDescription("after_revision with held (expected one of them)")
          .asRuntimeException();
    }
    try {
      follow();
    } catch (ChangeHistory.CompactedException e) {
      throw Status.OUT_OF_RANGE.withDescription(e.getMessage()).asRuntimeException();
    }
  }

  private void follow() throws ChangeHistory.CompactedException, InterruptedException {
    WatchFilter filter;
    long told;
    long next;
    try (StoreView view = views.get()) {
      filter = WatchFilter.of(request, view.topology());
      told = request.getAfterRevision() == 0 ? view.revision() : request.getAfterRevision();
      next = history.behind(told);
      if (request.getHeld()) {
        tellHeld(filter, view);
      }
    }
    long toldNanos = System.nanoTime();
    long seenMillis = 0;
    while (!response.isGone()) {
      ChangeHistory.Run run =
          history.read(
              next, told, CHANGES_A_RESPONSE, patience.signOfLife().toMillis(), response::isGone);
      if (run.newestMillis() != seenMillis) {
        seenMillis = run.newestMillis();
        toldNanos = System.nanoTime();
      } else if (System.nanoTime() - toldNanos > patience.standstill().toNanos()) {
        throw Status.UNAVAILABLE
            .withDescription(ChangeSource.STANDSTILL_REASON + "; continue at another node")
            .asRuntimeException();
      }
      long from = told;
      List<ChangeHistory.Change> about =
          run.changes().stream()
              .filter(change -> change.revision() > from && filter.isAbout(change))
              .toList();
      send(about, run);
      next = run.next();
      told = Math.max(told, run.revision());
    }
  }

  private void tellHeld(WatchFilter filter, StoreView view) throws InterruptedException {
    Topology links = view.topology();
    long now = DhcpTime.ofUnixMillis(view.clusterTimeMillis());
    long end = System.nanoTime() + TimeUnit.MINUTES.toNanos(HELD_MINUTES_MAX);
    WatchResponse.Builder part = WatchResponse.newBuilder();
    try (BindingCursor rows = view.scan(filter.selector(), true, now)) {
      while (rows.next()) {
        HeldBinding held =
            view.binding(new BindingKey(rows.linkId(), rows.row().client())).orElseThrow();
        BindingState state = held.state();
        for (HeldLease lease : state.held()) {
          if (lease.validEnd() > now) {
            ChangeHistory.Held is = new ChangeHistory.Held(held.key(), state, lease);
            part.addChanges(change(lease.key(), null, is, links));
          }
        }
        if (part.getChangesCount() >= CHANGES_A_RESPONSE) {
          if (!response.isReady()) {
            rows.rest(); // it may take long
          }
          send(part);
          part.clear();
          if (response.isGone()) {
            return;
          }
          if (System.nanoTime() - end > 0) {
            throw Status.ABORTED
                .withDescription(
                    "what is held was not taken within " + HELD_MINUTES_MAX + " minutes")
                .asRuntimeException();
          }
        }
      }
    }
    part.setRevision(Math.max(0, view.revision()))
        .setTimeMillis(view.clusterTimeMillis())
        .setHeldTold(true);
    send(part);
  }

  private void send(List<ChangeHistory.Change> changes, ChangeHistory.Run run)
      throws InterruptedException {
    WatchResponse.Builder part =
        WatchResponse.newBuilder()
            .setRevision(Math.max(0, run.revision()))
            .setTimeMillis(run.timeMillis());
    if (!changes.isEmpty()) {
      try (StoreView view = views.get()) {
        Topology links = view.topology();
        changes.forEach(
            change -> part.addChanges(change(change.lease(), change.was(), change.is(), links)));
      }
    } else if (!run.changes().isEmpty()
        && System.nanoTime() - sentNanos < patience.signOfLife().toNanos()) {
      return; // all are of others
    }
    send(part);
  }

  private void send(WatchResponse.Builder part) throws InterruptedException {
    if (response.send(part.build())) {
      sentNanos = System.nanoTime();
    }
  }

  private static LeaseChange change(
      LeaseKey lease,
      ChangeHistory.@Nullable Held was,
      ChangeHistory.@Nullable Held is,
      Topology links) {
    LeaseChange.Builder change =
        LeaseChange.newBuilder()
            .setKind(lease.kind() == LeaseKey.Kind.ADDRESS ? LeaseKind.ADDRESS : LeaseKind.PREFIX)
            .setAddress(ByteString.copyFrom(lease.prefix().address().toArray()))
            .setPrefixLength(lease.prefix().length());
    if (was != null) {
      change.setWas(watched(was, links));
    }
    if (is != null) {
      change.setIs(watched(is, links));
    }
    return change.build();
  }

  private static WatchedLease watched(ChangeHistory.Held held, Topology links) {
    Optional<Link> link = links.byId(held.key().link());
    WatchedLease.Builder lease =
        WatchedLease.newBuilder()
            .setClient(ByteString.copyFrom(held.key().client().octets().toArray()))
            .setLink(link.map(Link::getName).orElse(""))
            .setCltt(DhcpTime.toUnixSeconds(held.lease().cltt()))
            .setPreferredEnd(end(held.lease().preferredEnd()))
            .setValidEnd(end(held.lease().validEnd()))
            .setPoolId(held.lease().poolId())
            .setHostname(held.lease().hostname())
            .setHardwareAddress(ByteString.copyFrom(held.hardwareAddress().toArray()));
    held.relayIds().forEach(id -> lease.addRelayIds(ByteString.copyFrom(id.octets().toArray())));
    held.remoteIds().forEach(id -> lease.addRemoteIds(ByteString.copyFrom(id.octets().toArray())));
    return lease.build();
  }

  private static long end(long instant) {
    return instant == Long.MAX_VALUE ? -1 : Math.max(0, DhcpTime.toUnixSeconds(instant));
  }
}

package bindery.admin;

import bindery.admin.health.ClusterHealth;
import bindery.log.v1.Link;
import bindery.raft.Replica;
import bindery.store.ReadPoint;
import bindery.store.StoreView;
import bindery.store.scan.BindingCursor;
import bindery.store.scan.BindingSelector;
import bindery.util.DaemonThreads;
import bindery.v1.ProveResponse;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Checks on request that a node can commit and read. It commits an entry through the Raft log,
 * which needs the disks of a majority, applies it, and reads a row at that revision.
 *
 * <p>Probes run one at a time on a dedicated thread, within the barrier timeout. {@value
 * #WAITING_MAX} probes may wait; more are rejected.
 *
 * <p>Each probe costs a log entry, so the readiness checks do not use it. They read only what the
 * node already knows.
 */
final class CommitReadProbe implements AutoCloseable {
  static final int WAITING_MAX = 16;
  private static final int NO_LINK = 0;

  private final Replica replica;
  private final NodeInfo nodeInfo;
  private final ThreadPoolExecutor executor;

  CommitReadProbe(Replica replica, NodeInfo nodeInfo) {
    this.replica = replica;
    this.nodeInfo = nodeInfo;
    executor =
        new ThreadPoolExecutor(
            1,
            1,
            0,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(WAITING_MAX),
            new DaemonThreads("proof"));
  }

  /** Runs a probe and responds with its timings or its error. Does not block. */
  void submit(StreamObserver<ProveResponse> response) {
    try {
      executor.execute(
          () -> {
            response.onNext(runProbe());
            response.onCompleted();
          });
    } catch (RejectedExecutionException e) {
      response.onError(
          Status.RESOURCE_EXHAUSTED
              .withDescription(
                  "node "
                      + nodeInfo.node()
                      + (executor.isShutdown()
                          ? " is stopping"
                          : " already has " + WAITING_MAX + " health probes waiting; retry later"))
              .asRuntimeException());
    }
  }

  private ProveResponse runProbe() {
    ProveResponse.Builder result = ProveResponse.newBuilder().setNode(nodeInfo.node());
    try {
      nodeInfo.readiness().checks().forEach(check -> result.addChecks(check.toProto()));
      replica.status().members().forEach(member -> result.addMembers(member.member().name()));
      long start = System.nanoTime();
      ReadPoint point = replica.loggedBarrier().join(); // bounded by the barrier timeout
      long committed = System.nanoTime();
      read(point);
      result
          .setRevision(point.revision())
          .setCommitMicros(micros(committed - start))
          .setReadMicros(micros(System.nanoTime() - committed));
    } catch (CompletionException e) {
      Throwable cause = e.getCause() == null ? e : e.getCause();
      result.setFault(
          "cannot commit to the Raft log: "
              + (replica.status().isWaitingToJoin()
                  ? "this node has no data, and waits to join a cluster"
                  : cause.getMessage()));
    } catch (RuntimeException e) {
      result.setFault("cannot read the store: " + e.getMessage());
    }
    // Read last, because the commit may have waited for an election.
    return result.setClusterStatus(ClusterHealth.of(replica.status()).toProto()).build();
  }

  private void read(ReadPoint point) {
    try (StoreView view = replica.store().view()) {
      if (view.revision() < point.revision()) {
        throw new IllegalStateException(
            "the store is at revision %s (expected %s or later)"
                .formatted(view.revision(), point.revision()));
      }
      List<Integer> links = new ArrayList<>(List.of(NO_LINK));
      for (Link link : view.topology().links()) {
        links.add(link.getId());
      }
      try (BindingCursor first = view.scan(new BindingSelector.ByLink(links), false, 0)) {
        var unused = first.next();
      }
    }
  }

  private static long micros(long nanos) {
    return TimeUnit.NANOSECONDS.toMicros(nanos);
  }

  @Override
  public void close() {
    executor.shutdownNow();
  }
}

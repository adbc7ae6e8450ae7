package bindery.admin.health;

import bindery.peer.v1.FailedIdQueries;
import bindery.peer.v1.NodeReport;
import bindery.raft.model.ReplicaStatus.MemberStatus;
import bindery.v1.RequestorQuery;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Finds requestors whose last query was by relay-ID or remote-ID, and found nothing. Leases without
 * these IDs are a problem only while there is such a requestor.
 *
 * <p>Any thread may call {@link #monitor}. Only the thread of {@link NodeReporter} adds to reports.
 */
public final class IdQueryTracker {
  /** A router may query only when it boots, so this exceeds the delay of the alert. */
  static final Duration QUERY_AGE_MAX = Duration.ofHours(1);

  // A node remembers thousands of requestors, so not every report reads them.
  private static final Duration SCAN_INTERVAL = Duration.ofSeconds(5);
  private static final Set<String> FAILED_OUTCOMES = Set.of("empty", "refused");

  private volatile Supplier<List<RequestorQuery>> lastQueries = List::of;
  private FailedIdQueries local = FailedIdQueries.getDefaultInstance();
  private long scannedMillis;

  /** Sets the supplier of this node's last query of each requestor, oldest first. */
  public void monitor(Supplier<List<RequestorQuery>> queries) {
    lastQueries = queries;
  }

  /** Adds the requestors of this node and the other members, at this time of the wall clock. */
  void addTo(NodeReport.Builder report, List<MemberStatus> members, long nowMillis) {
    if (Math.abs(nowMillis - scannedMillis) >= SCAN_INTERVAL.toMillis()) {
      local = scan(nowMillis - QUERY_AGE_MAX.toMillis());
      scannedMillis = nowMillis;
    }
    members.stream()
        .filter(member -> !member.self() && ReplicaHealthChecks.isRecentlySeen(member))
        .flatMap(member -> member.report().stream())
        .forEach(other -> report.mergeFailedIdQueries(other.getLocalFailedIdQueries()));
    report.setLocalFailedIdQueries(local).mergeFailedIdQueries(local);
  }

  private FailedIdQueries scan(long sinceMillis) {
    FailedIdQueries.Builder failed = FailedIdQueries.newBuilder();
    for (RequestorQuery query : lastQueries.get()) {
      if (query.getEndMillis() > sinceMillis && FAILED_OUTCOMES.contains(query.getOutcome())) {
        if (isBy("relay", query)) {
          failed.setByRelayId(query.getRequestor());
        } else if (isBy("remote", query)) {
          failed.setByRemoteId(query.getRequestor());
        }
      }
    }
    return failed.build();
  }

  private static boolean isBy(String type, RequestorQuery query) {
    return query.getQuery().startsWith(type) || query.getQuery().startsWith("active " + type);
  }
}

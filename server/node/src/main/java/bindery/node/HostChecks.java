package bindery.node;

import bindery.admin.health.HealthCheck;
import bindery.admin.health.HealthCheck.CheckType;
import bindery.admin.health.MemberChecks;
import bindery.admin.health.ReplicaHealthChecks;
import bindery.node.config.LoopbackWarnings;
import bindery.raft.Replica;
import bindery.raft.storage.StoreLocation;
import bindery.util.DaemonThreads;
import bindery.v1.Problem;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports the disks and addresses of a running node that do not fit its cluster, in the log at
 * startup and in the health checks. Thread-safe.
 */
final class HostChecks {
  private static final Logger LOG = LoggerFactory.getLogger(HostChecks.class);

  private final Replica replica;
  private final Optional<String> storeLocationWarning;
  private volatile Optional<String> loopbackWarning = Optional.empty();

  private HostChecks(Replica replica) {
    this.replica = replica;
    storeLocationWarning = StoreLocation.findProblem(replica.identity().dataDirectory());
  }

  static HostChecks start(Replica replica) {
    HostChecks checks = new HostChecks(replica);
    checks
        .memberChecks()
        .addressWarnings()
        .forEach(warning -> LOG.warn("event=member_address_differs {}", warning));
    // In the background, so that an unresponsive name server does not delay startup.
    new DaemonThreads("raft-port-check").newThread(checks::checkRaftPort).start();
    return checks;
  }

  private void checkRaftPort() {
    loopbackWarning = LoopbackWarnings.ofRaftPort(replica.identity());
    loopbackWarning.ifPresent(warning -> LOG.warn("event=raft_loopback_only {}", warning));
  }

  private MemberChecks memberChecks() {
    return new MemberChecks(replica.identity().members(), replica.status().members());
  }

  List<Problem> memberProblems() {
    List<Problem> problems =
        new ArrayList<>(MemberChecks.listProblems(replica.membersWithOtherList()));
    problems.addAll(
        memberChecks()
            .problems(
                replica.refusedMembers(), !replica.connectedVoters().isEmpty(), loopbackWarning));
    return problems;
  }

  /** Returns the check {@code disk}. A failing or full disk comes before the store's location. */
  HealthCheck disk() {
    HealthCheck disk = ReplicaHealthChecks.disk(replica.status());
    return storeLocationWarning
        .filter(warning -> disk.isOk())
        .map(warning -> HealthCheck.warning(CheckType.DISK, warning))
        .orElse(disk);
  }
}

package bindery.cli.admin;

import bindery.cli.admin.ApiFanOut.Reply;
import bindery.model.HostPort;
import bindery.v1.MemberStatus;
import bindery.v1.StatusResponse;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Finds out whether the servers of a command belong to different clusters.
 *
 * <p>Names cannot decide this, because two clusters can have the same name and the same node names.
 * Member lists alone cannot either, because they differ during each change of members. So the nodes
 * are grouped by the cluster's DUID, which is random, and by its incarnation, which a restore
 * changes. A node that has no data yet has no DUID, and is not compared.
 *
 * <p>A forced resync also changes the incarnation, and a lagging node still reports the old one. So
 * two incarnations of one DUID are one cluster if their nodes are members of each other's cluster.
 * This misses a restored cluster with the old node names and Raft addresses, unless one name
 * replies from both clusters.
 */
final class ClusterComparison {
  /** Replaces the line about the cluster's state, which would describe only one of the clusters. */
  static final String SUMMARY = "The servers belong to different clusters";

  private ClusterComparison() {}

  private record Node(HostPort server, StatusResponse status) {
    String name() {
      return status.getNode();
    }

    /** Returns this node's entry for the other node. The Raft addresses must not differ. */
    Optional<MemberStatus> findMember(Node other) {
      Optional<String> address = other.findNamed(other.name()).map(MemberStatus::getRaftAddress);
      return findNamed(other.name())
          .filter(member -> address.map(member.getRaftAddress()::equals).orElse(true));
    }

    private Optional<MemberStatus> findNamed(String name) {
      return status.getMembersList().stream().filter(m -> m.getName().equals(name)).findFirst();
    }

    // One list is not enough: an old node still lists the member that was restored in place. A
    // heartbeat is enough, because a new member does not know all members until it has caught up.
    boolean isPeerOf(Node other) {
      return findMember(other)
          .filter(member -> member.getReachable() || other.findMember(this).isPresent())
          .isPresent();
    }
  }

  /** Returns an error that names each cluster's servers; empty if there is at most one cluster. */
  static Optional<String> findError(List<Reply<StatusResponse>> replies) {
    List<List<Node>> clusters = new ArrayList<>();
    for (List<Node> incarnation : groupByIncarnation(replies)) {
      List<List<Node>> same =
          clusters.stream().filter(cluster -> isSameCluster(cluster, incarnation)).toList();
      clusters.removeAll(same);
      List<Node> merged = new ArrayList<>();
      same.forEach(merged::addAll);
      merged.addAll(incarnation);
      clusters.add(merged);
    }
    return clusters.size() < 2 ? Optional.empty() : Optional.of(describeAll(clusters));
  }

  private static List<List<Node>> groupByIncarnation(List<Reply<StatusResponse>> replies) {
    Map<List<ByteString>, List<Node>> groups = new LinkedHashMap<>();
    for (Reply<StatusResponse> reply : replies) {
      StatusResponse status = reply.response();
      if (status != null && !status.getClusterDuid().isEmpty()) {
        groups
            .computeIfAbsent(
                List.of(status.getClusterDuid(), status.getIncarnation()),
                unused -> new ArrayList<>())
            .add(new Node(reply.server(), status));
      }
    }
    return List.copyOf(groups.values());
  }

  private static boolean isSameCluster(List<Node> first, List<Node> second) {
    boolean hasPeers = false;
    for (Node one : first) {
      for (Node other : second) {
        if (one.name().equals(other.name())) {
          return false; // a node has only one incarnation, so these are two nodes
        }
        hasPeers |= one.isPeerOf(other) || other.isPeerOf(one);
      }
    }
    return hasPeers && duid(first).equals(duid(second));
  }

  private static ByteString duid(List<Node> cluster) {
    return cluster.get(0).status().getClusterDuid();
  }

  private static String describeAll(List<List<Node>> clusters) {
    boolean isRestored =
        clusters.stream().map(ClusterComparison::duid).distinct().count() < clusters.size();
    return "the servers belong to "
        + clusters.size()
        + " different clusters (expected nodes of one cluster): "
        + clusters.stream().map(ClusterComparison::describe).collect(Collectors.joining("; "))
        + ". "
        + (isRestored
            ? "Two clusters have the same DUID, as after a restore or a recovery, and must not run"
                + " at the same time. Stop the nodes of the one that you no longer use. "
            : "")
        + "Keep only one cluster's servers in --server or BINDERY_SERVER, and in the settings of"
        + " feeders, routers, load balancers and backups. Then restart the feeders, because they may"
        + " have moved to the wrong cluster";
  }

  private static String describe(List<Node> cluster) {
    StatusResponse newest =
        cluster.stream()
            .map(Node::status)
            .max(Comparator.comparingLong(StatusResponse::getRevision))
            .orElseThrow();
    return "%s in cluster %s with %s %s"
        .formatted(
            cluster.stream()
                .map(node -> node.server() + " (node " + node.name() + ")")
                .distinct()
                .collect(Collectors.joining(", ")),
            newest.getCluster(),
            newest.getMembersCount() == 1 ? "member" : "members",
            newest.getMembersList().stream()
                .map(MemberStatus::getName)
                .sorted()
                .collect(Collectors.joining(", ")));
  }
}

package bindery.cli.admin;

import bindery.util.Plural;
import bindery.v1.ClusterStatus;
import bindery.v1.ClusterStatus.State;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Formats the cluster's state for {@code bindery status} and {@code bindery health}. */
final class ClusterSummary {
  private ClusterSummary() {}

  /**
   * Returns one line about the cluster; empty if no node knows its state. A healthy cluster is
   * reported only on a terminal, because scripts treat output on standard error as a problem.
   *
   * @param views the state according to each node that responded
   * @param warnings the number of distinct warnings that the command prints
   */
  static Optional<String> describe(List<ClusterStatus> views, boolean isTerminal, int warnings) {
    return combine(views)
        .filter(cluster -> isTerminal || cluster.getState() != State.HEALTHY)
        .map(
            cluster ->
                "The cluster is %s%s: %s"
                    .formatted(
                        label(cluster), countWarnings(cluster, warnings), cluster.getReason()));
  }

  /**
   * Returns the verdict in the words of the console's banner ({@code state.js}), with the state's
   * reason; empty if no node knows the cluster's state.
   *
   * @param failures the number of nodes that failed the check or did not respond
   */
  static Optional<String> verdict(
      List<ClusterStatus> views, boolean canCostRoutes, int warnings, long failures) {
    return combine(views)
        .map(
            cluster ->
                headline(cluster, canCostRoutes, warnings, failures)
                    + " ("
                    + cluster.getReason()
                    + ")");
  }

  private static String headline(
      ClusterStatus cluster, boolean canCostRoutes, int warnings, long failures) {
    String state = "Cluster " + label(cluster);
    if (cluster.getState() == State.UNAVAILABLE) {
      return state;
    }
    boolean isHealthy = cluster.getState() == State.HEALTHY;
    if (canCostRoutes) {
      return isHealthy ? "Routers may lack routes" : state + ", and routers may lack routes";
    }
    return isHealthy && failures > 0
        ? state + ", but " + Plural.of(failures, "node") + " failed the check"
        : state + countWarnings(cluster, warnings);
  }

  private static String countWarnings(ClusterStatus cluster, int warnings) {
    return cluster.getState() == State.HEALTHY && warnings > 0
        ? ", with " + Plural.of(warnings, "warning")
        : "";
  }

  /** Names the nodes that report something, such as {@code nodes n1, n2}. */
  static String nameNodes(Collection<String> nodes) {
    return (nodes.size() == 1 ? "node " : "nodes ") + String.join(", ", nodes);
  }

  // A node that is cut off sees no cluster, so any node that sees it serving takes precedence.
  private static Optional<ClusterStatus> combine(List<ClusterStatus> views) {
    return inState(views, State.DEGRADED)
        .or(() -> inState(views, State.HEALTHY))
        .or(() -> inState(views, State.UNAVAILABLE));
  }

  private static Optional<ClusterStatus> inState(List<ClusterStatus> views, State state) {
    return views.stream()
        .filter(view -> view.getState() == state)
        .min(Comparator.comparingInt(ClusterStatus::getFailuresTolerated));
  }

  /** Returns the state's name, or "unknown" for one that this version does not know. */
  static String label(ClusterStatus cluster) {
    return switch (cluster.getState()) {
      case HEALTHY, DEGRADED, UNAVAILABLE -> cluster.getState().name().toLowerCase(Locale.ROOT);
      case STATE_UNSPECIFIED, UNRECOGNIZED -> "unknown";
    };
  }

  static void put(ObjectNode object, ClusterStatus cluster) {
    object
        .putObject("cluster_status")
        .put("state", label(cluster))
        .put("reason", cluster.getReason())
        .put("failures_tolerated", cluster.getFailuresTolerated());
  }
}

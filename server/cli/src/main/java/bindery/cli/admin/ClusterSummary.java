package bindery.cli.admin;

import bindery.v1.ClusterStatus;
import bindery.v1.ClusterStatus.State;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.PrintWriter;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Formats the cluster's state for {@code bindery status} and {@code bindery health}. */
final class ClusterSummary {
  private ClusterSummary() {}

  /**
   * Prints one line about the cluster on standard error. A healthy cluster is reported only on a
   * terminal, because scripts treat output on standard error as a problem.
   *
   * @param views the state according to each node that responded
   */
  static void print(List<ClusterStatus> views, boolean isTerminal, PrintWriter err) {
    combine(views)
        .filter(cluster -> isTerminal || cluster.getState() != State.HEALTHY)
        .ifPresent(
            cluster ->
                err.println("The cluster is " + label(cluster) + ": " + cluster.getReason()));
    err.flush();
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

  /** Returns the state's name, or "unknown" for a node of an older version. */
  static String label(ClusterStatus cluster) {
    return switch (cluster.getState()) {
      case HEALTHY, DEGRADED, UNAVAILABLE -> cluster.getState().name().toLowerCase(Locale.ROOT);
      case STATE_UNSPECIFIED, UNRECOGNIZED -> "unknown";
    };
  }

  static void put(ObjectNode object, ClusterStatus cluster) {
    if (cluster.getState() != State.STATE_UNSPECIFIED) {
      object
          .putObject("cluster_status")
          .put("state", label(cluster))
          .put("reason", cluster.getReason())
          .put("failures_tolerated", cluster.getFailuresTolerated());
    }
  }
}

package bindery.cli.admin;

import bindery.v1.CheckStatus;
import bindery.v1.Problem;
import bindery.v1.ProveResponse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Holds one problem of {@code bindery health}, and the nodes that report it.
 *
 * @param text the check, the cause, the remedy and the problem's name
 * @param subject identifies the problem among those of other nodes
 */
record ReportedProblem(
    CheckStatus.Verdict verdict,
    String text,
    boolean canCostRoutes,
    String subject,
    Set<String> nodes) {

  /** Returns the problems of one node, in the order of its checks. */
  static List<ReportedProblem> of(ProveResponse response) {
    List<ReportedProblem> problems = new ArrayList<>();
    Set<String> node = Set.of(response.getNode());
    Map<String, Integer> counts = new HashMap<>();
    for (CheckStatus check : response.getChecksList()) {
      CheckStatus.Verdict verdict = check.getVerdict();
      for (Problem problem : check.getProblemsList()) {
        String text =
            "%s: %s. %s [%s%s]"
                .formatted(
                    check.getName(),
                    problem.getCause(),
                    problem.getRemedy(),
                    problem.getName(),
                    problem.getCanCostRoutes() ? ", can cost routes" : "");
        // Each node measures a source's problem itself, so the texts can differ in an age or a
        // count. A source can have several problems of one name, which all nodes list in one order.
        String kind = problem.getName() + problem.getSourcesList();
        String subject =
            problem.getSourcesCount() == 0 ? text : kind + counts.merge(kind, 1, Integer::sum);
        problems.add(new ReportedProblem(verdict, text, problem.getCanCostRoutes(), subject, node));
      }
    }
    return problems;
  }

  /** Returns each problem of these nodes once, beginning with those that can cost routes. */
  static List<ReportedProblem> merge(List<ProveResponse> responses) {
    NodeGrouper<ReportedProblem> grouper = new NodeGrouper<>();
    for (ProveResponse response : responses) {
      for (ReportedProblem problem : of(response)) {
        grouper.add(
            response.getNode(),
            List.of(problem.subject, problem.verdict, problem.canCostRoutes),
            problem);
      }
    }
    return grouper.groups().stream()
        .map(group -> group.message().withNodes(group.nodes()))
        .sorted(Comparator.comparing(problem -> !problem.canCostRoutes))
        .toList();
  }

  private ReportedProblem withNodes(Set<String> all) {
    return new ReportedProblem(verdict, text, canCostRoutes, subject, all);
  }

  /** Returns false if the problem is only for information. */
  boolean needsAttention() {
    return verdict == CheckStatus.Verdict.FAILED || verdict == CheckStatus.Verdict.WARNING;
  }

  /** Formats the line, with {@code prefix} between its level and its nodes. */
  String toLine(String prefix) {
    String level =
        switch (verdict) {
          case FAILED -> "Error: ";
          case WARNING -> "Warning: ";
          case OK, VERDICT_UNSPECIFIED, UNRECOGNIZED -> "Note: ";
        };
    return level + prefix + ClusterSummary.nameNodes(nodes) + ": " + text;
  }
}

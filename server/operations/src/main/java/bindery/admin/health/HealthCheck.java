package bindery.admin.health;

import bindery.base.NodeApi;
import bindery.base.ProblemType;
import bindery.base.ProblemType.Alert;
import bindery.base.ProblemType.Impact;
import bindery.util.Plural;
import bindery.v1.CheckStatus;
import bindery.v1.Problem;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.slf4j.helpers.MessageFormatter;

/**
 * Holds the result of one health check of a node. The problems of all checks are the node's list of
 * problems, which {@code bindery health}, the console and the metrics show.
 *
 * @param text a sentence with the finding and, if there is a problem, the remedy
 * @param problems at least one unless the verdict is OK; with that verdict, only for information
 */
public record HealthCheck(CheckType type, Verdict verdict, String text, List<Problem> problems) {
  private static final int PROBLEMS_IN_TEXT_MAX = 3;

  /**
   * Declares each check, and its problem of the same name. Only the first four can make a node
   * unready.
   */
  @SuppressWarnings("ImmutableEnumChecker") // ProblemType is immutable
  public enum CheckType {
    /** The node has started and is not stopping. */
    START("start", Impact.ROUTES, Alert.of("BinderyNotReady"), "a-node-is-not-ready"),
    /** The cluster has a leader. */
    QUORUM("quorum", Impact.ROUTES, Alert.of("BinderyNoLeader"), "the-cluster-has-no-leader"),
    /** A majority has recently answered this node's read barriers. */
    READ_BARRIER("read-barrier", Impact.ROUTES, Alert.of("BinderyNotReady"), "a-node-is-not-ready"),
    /** The node has applied the committed entries. */
    APPLY_LAG(
        "apply-lag",
        Impact.ROUTES,
        Alert.of("BinderyApplyLag", "BinderyNotReady", "BinderyDiskFault", "BinderyWriteStopped"),
        "a-node-is-behind"),
    /** The disk has free space and accepts writes. */
    DISK("disk", Impact.NOTHING, Alert.of("BinderyDiskFault"), "a-disk-is-slow-failing-or-full"),
    /** The store is damaged or differs from another member's. Omitted otherwise. */
    STORE("store", Impact.ROUTES, Alert.of("BinderyStoreDamaged"), "a-store-is-damaged"),
    /** The sources are feeding correctly. */
    FEED("feed", Impact.NOTHING, Alert.of("BinderyNoLeader"), "the-cluster-has-no-leader"),
    /** No source has finished its first resync. Never warns. Omitted otherwise. */
    NEVER_FED(NodeApi.NEVER_FED_CHECK, Impact.NOTE, Alert.NONE, "no-source-has-been-fed"),
    /** The cluster has lost acknowledged updates. Never warns. Omitted otherwise. */
    DATA_LOST("data-lost", Impact.NOTE, Alert.NONE, "the-cluster-has-lost-updates"),
    /** The feeders' notes about their DHCPv6 servers. Never warns, and is omitted without one. */
    SERVER_NOTE("server-note", Impact.NOTE, Alert.NONE, "a-feeder-has-a-note"),
    /** The node supports a higher level than the cluster has. Never warns. Omitted otherwise. */
    UPGRADE("upgrade", Impact.NOTE, Alert.NONE, "an-upgrade-is-not-finalized"),
    /** The clock agrees with the other members' clocks. */
    CLOCK("clock", Impact.NOTHING, Alert.of("BinderyClockOff"), "a-clock-is-wrong"),
    /**
     * The certificate and CA do not expire soon, and their files are usable. Omitted without TLS.
     */
    TLS(
        "tls",
        Impact.NOTHING,
        Alert.of("BinderyCertificateEnds", "BinderyCertificateEndsSoon"),
        "a-certificate-expires-soon"),
    /**
     * The node could not restart with its configuration file, so it still refuses a router that the
     * edit adds. Omitted otherwise.
     */
    CONFIG(
        "config",
        Impact.ROUTES,
        Alert.of("BinderyConfigRefused"),
        "the-configuration-file-is-invalid"),
    /** The node has recently dropped log lines. Omitted otherwise. */
    LOG("log", Impact.NOTHING, Alert.of("BinderyLogLinesDropped"), "log-lines-are-dropped"),
    /**
     * Every node admits the listed requestors, and their queries succeed. Its problems have their
     * own names.
     */
    REQUESTORS(
        "requestors", Impact.ROUTES, Alert.of("BinderyRequestorFailing"), "a-routers-query-fails");

    private final ProblemType problem;

    // The text of each occurrence has the first step, so the remedy refers to the runbook.
    CheckType(String name, Impact impact, Alert alert, String manualSection) {
      String remedy = "See docs/troubleshoot.md#" + manualSection;
      problem = new ProblemType(name, impact, alert, ProblemType.OWN_TEXT, remedy);
    }

    Problem problem(String text) {
      return HealthCheck.problem(problem, text);
    }

    /** Returns the name used in pages, metrics and command output. */
    public String label() {
      return problem.name();
    }
  }

  public enum Verdict {
    OK,
    /** Needs attention, but the node still serves. */
    WARNING,
    /** The node cannot serve. */
    FAILED
  }

  public HealthCheck {
    problems = List.copyOf(problems);
  }

  /** Returns this check with a filter applied to its text and the cause of each problem. */
  public HealthCheck filtered(UnaryOperator<String> filter) {
    return new HealthCheck(
        type,
        verdict,
        filter.apply(text),
        problems.stream()
            .map(problem -> problem.toBuilder().setCause(filter.apply(problem.getCause())).build())
            .toList());
  }

  public static HealthCheck ok(CheckType type, String text) {
    return new HealthCheck(type, Verdict.OK, text, List.of());
  }

  /** Creates a passed check with one problem that is only for information. */
  static HealthCheck note(CheckType type, String text) {
    return new HealthCheck(type, Verdict.OK, text, List.of(type.problem(text)));
  }

  /** Creates a warning about the problem that has the name of the check. */
  public static HealthCheck warning(CheckType type, String text) {
    return new HealthCheck(type, Verdict.WARNING, text, List.of(type.problem(text)));
  }

  /** Creates a warning about these problems, of which there must be at least one. */
  public static HealthCheck warning(CheckType type, List<Problem> problems) {
    String text =
        problems.stream()
            .limit(PROBLEMS_IN_TEXT_MAX)
            .map(HealthCheck::describe)
            .collect(Collectors.joining("; "));
    int omitted = problems.size() - PROBLEMS_IN_TEXT_MAX;
    if (omitted > 0) {
      text += "; " + Plural.of(omitted, "more warning") + " (see bindery health)";
    }
    return new HealthCheck(type, Verdict.WARNING, text, problems);
  }

  public static HealthCheck failed(CheckType type, String text) {
    return new HealthCheck(type, Verdict.FAILED, text, List.of(type.problem(text)));
  }

  /** Creates an occurrence of a problem. The values replace the placeholders in its text. */
  static Problem problem(ProblemType type, Object... values) {
    return Problem.newBuilder()
        .setName(type.name())
        .setCause(MessageFormatter.basicArrayFormat(type.text(), values))
        .setRemedy(type.remedy())
        .setCanCostRoutes(type.impact().canCostRoutes())
        .build();
  }

  static String describe(Problem problem) {
    return problem.getCause() + ". " + problem.getRemedy();
  }

  public boolean isOk() {
    return verdict == Verdict.OK;
  }

  /** Formats the result as a line of {@code /readyz}. */
  public String toLine() {
    return switch (verdict) {
      case OK -> "[+]" + type.label() + " ok: " + text;
      case WARNING -> "[!]" + type.label() + " warning: " + text;
      case FAILED -> "[-]" + type.label() + " failed: " + text;
    };
  }

  public CheckStatus toProto() {
    return CheckStatus.newBuilder()
        .setName(type.label())
        .setVerdict(
            switch (verdict) {
              case OK -> CheckStatus.Verdict.OK;
              case WARNING -> CheckStatus.Verdict.WARNING;
              case FAILED -> CheckStatus.Verdict.FAILED;
            })
        .setText(text)
        .addAllProblems(problems)
        .build();
  }
}

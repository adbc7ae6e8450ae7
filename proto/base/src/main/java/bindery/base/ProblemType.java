package bindery.base;

import java.util.List;

/**
 * Declares a problem that a node or a feeder can report. {@code ProblemTypeTest} finds each
 * declaration, and compares it with the manual, the API, the alerts and their inhibitions.
 *
 * @param name the name in metrics, command output and the manual
 * @param impact the worst effect; a single occurrence can have a smaller one
 * @param text what is wrong; each {@code {}} stands for a value of the occurrence
 * @param remedy what the operator should do; empty if each occurrence has its own
 */
public record ProblemType(String name, Impact impact, Alert alert, String text, String remedy) {
  /** The text of a problem that has several causes, so that each occurrence describes its own. */
  public static final String OWN_TEXT = "{}";

  /** Says what may be missing because of a problem. Each value includes those before it. */
  public enum Impact {
    /** The problem is only for information. It is no warning, and changes no exit code. */
    NOTE,
    /** The problem needs attention, but answers are complete. */
    NOTHING,
    /** A router's query may lack a route, although lookups find every valid lease. */
    ROUTES,
    /** The store may lack valid leases, so lookups are affected too. */
    LEASES,
    /** The server's updates do not reach its feeder. */
    UPDATES;

    public boolean canCostRoutes() {
      return compareTo(ROUTES) >= 0;
    }

    public boolean hidesLeases() {
      return compareTo(LEASES) >= 0;
    }
  }

  /**
   * Names the rule of alerts.yaml that fires for a problem.
   *
   * @param inhibitedBy the alerts of which the problem is a symptom in alertmanager.yaml, apart
   *     from those for a lost quorum
   */
  public record Alert(String name, List<String> inhibitedBy) {
    public static final Alert NONE = of("");
    public static final Alert SOURCE_WARNING = of("BinderySourceWarning");
    public static final Alert SOURCE_INCOMPLETE =
        of("BinderySourceIncomplete", "BinderySourceDisconnected");

    /** For a warning that a stopped DHCP server also causes. */
    public static final Alert SOURCE_INCOMPLETE_UNLESS_STOPPED =
        of(
            "BinderySourceIncomplete",
            "BinderySourceDisconnected",
            "BinderySourceSilent",
            "BinderyKeaUnreachable");

    public static Alert of(String name, String... inhibitedBy) {
      return new Alert(name, List.of(inhibitedBy));
    }
  }

  /** Declares a check of a feeder. Nodes show it as {@code server-check} or {@code server-note}. */
  public static ProblemType ofFeederCheck(String name, Impact impact, String text, String remedy) {
    Alert alert =
        switch (impact) {
          case NOTE -> Alert.NONE;
          case NOTHING -> Alert.SOURCE_WARNING;
          case ROUTES, LEASES, UPDATES -> Alert.SOURCE_INCOMPLETE;
        };
    return new ProblemType(name, impact, alert, text, remedy);
  }
}

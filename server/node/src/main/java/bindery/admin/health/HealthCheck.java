package bindery.admin.health;

import bindery.v1.CheckStatus;
import java.util.function.UnaryOperator;

/**
 * Holds the result of one health check of a node.
 *
 * @param text a sentence with the finding and, if there is a problem, the remedy
 */
public record HealthCheck(CheckType type, Verdict verdict, String text) {
  public enum CheckType {
    /** The node has started and is not stopping. */
    START("start"),
    /** The cluster has a leader. */
    QUORUM("quorum"),
    /** A majority has recently answered this node's read barriers. */
    READ_BARRIER("read-barrier"),
    /** The node has applied the committed entries. */
    APPLY_LAG("apply-lag"),
    /** The disk has free space and accepts writes. Never makes a node unready. */
    DISK("disk"),
    /** The store is damaged or differs from another member's. Omitted otherwise. */
    STORE("store"),
    /** The sources are feeding correctly. Never makes a node unready. */
    FEED("feed"),
    /** The clock agrees with the other members' clocks. Never makes a node unready. */
    CLOCK("clock"),
    /**
     * The certificate and CA do not expire soon, and their files are usable. Never makes a node
     * unready. Omitted without TLS.
     */
    TLS("tls");

    private final String label;

    CheckType(String label) {
      this.label = label;
    }

    /** Returns the name used in pages, metrics and command output. */
    public String label() {
      return label;
    }
  }

  public enum Verdict {
    OK,
    /** Needs attention, but the node still serves. */
    WARNING,
    /** The node cannot serve. */
    FAILED
  }

  /** Returns this check with a filter applied to a text that may name leases. */
  public HealthCheck filtered(UnaryOperator<String> filter) {
    return type == CheckType.FEED ? new HealthCheck(type, verdict, filter.apply(text)) : this;
  }

  public static HealthCheck ok(CheckType type, String text) {
    return new HealthCheck(type, Verdict.OK, text);
  }

  public static HealthCheck warning(CheckType type, String text) {
    return new HealthCheck(type, Verdict.WARNING, text);
  }

  public static HealthCheck failed(CheckType type, String text) {
    return new HealthCheck(type, Verdict.FAILED, text);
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
        .build();
  }
}

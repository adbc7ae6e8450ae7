package bindery.admin;

import java.util.List;

/**
 * Describes a non-fatal problem with a source that needs an operator's attention.
 *
 * @param sources the names of the affected sources; two for a conflict
 * @param subject distinguishes several warnings of one kind and source; otherwise empty
 * @param text a sentence with the finding, the expectation and the remedy
 */
record SourceWarning(Kind kind, List<String> sources, String subject, String text) {
  enum Kind {
    /** A feeder has found a problem with its server, such as a missing setting. */
    SERVER_CHECK("server-check"),
    /** A live feeder does not confirm that it receives all updates. */
    UNCONFIRMED("unconfirmed"),
    /** The cluster kept other versions of leases than a resync reported. */
    DIFFERS("differs"),
    /** Almost no lease includes relay data. */
    NO_RELAYS("no-relays"),
    /** Relay data rarely includes a relay-ID. */
    NO_RELAY_IDS("no-relay-ids"),
    /** Leases are on links that are not configured. */
    UNKNOWN_LINK("unknown-link"),
    /** Leases carry the subnet id of another link than the one they are on. */
    SUBNET_IDS("subnet-ids"),
    /** Two sources assign one lease to different clients. */
    CONFLICT("fight"),
    CLOCK("clock"),
    /** Updates from the server may be missing. */
    GAP("gap"),
    /** The server grants leases without reporting them. */
    UNREPORTED("unreported"),
    /** A source with a continuously running feeder has stopped sending. */
    SILENT("silent"),
    /** None of the source's long-running feeders is connected to a node. */
    DISCONNECTED("disconnected"),
    /** A feeder commits updates long after the server made them. */
    BEHIND("behind"),
    /** A resync would remove so many leases that it needs an operator's approval. */
    SWEEP_HELD("sweep-held");

    private final String label;

    Kind(String label) {
      this.label = label;
    }

    /** Returns the name used in metrics and command output. */
    String label() {
      return label;
    }
  }

  SourceWarning {
    sources = List.copyOf(sources);
  }

  SourceWarning(Kind kind, List<String> sources, String text) {
    this(kind, sources, "", text);
  }

  boolean matches(Kind expectedKind, String source) {
    return kind == expectedKind && sources.contains(source);
  }
}

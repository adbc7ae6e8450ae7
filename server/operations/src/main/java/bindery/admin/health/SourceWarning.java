package bindery.admin.health;

import bindery.base.HeldSweepAdvice;
import bindery.base.NodeApi;
import bindery.base.ProblemType;
import bindery.base.ProblemType.Alert;
import bindery.base.ProblemType.Impact;
import bindery.log.v1.FeederFinding;
import bindery.v1.Problem;
import java.util.List;
import org.slf4j.helpers.MessageFormatter;

/**
 * Describes a non-fatal problem with a source that an operator should act on.
 *
 * @param sources the names of the affected sources; two for a conflict
 * @param subject distinguishes several warnings of one kind and source; otherwise empty
 * @param summary a short sentence that names the source and the problem
 * @param cause the summary and the evidence
 * @param canCostRoutes whether a router's query may lack a route while this warning lasts
 * @param hidesLeases whether a lookup may lack valid leases
 */
public record SourceWarning(
    Kind kind,
    List<String> sources,
    String subject,
    String summary,
    String cause,
    String remedy,
    boolean canCostRoutes,
    boolean hidesLeases) {
  /** Declares each warning. Its text continues a sentence that begins with the sources. */
  @SuppressWarnings("ImmutableEnumChecker") // ProblemType is immutable
  public enum Kind {
    /**
     * A feeder has found a problem with its server. Its finding has the fix, and says whether
     * leases are missing. Complete leases can still lack what a route needs, such as the next hop.
     */
    SERVER_CHECK(
        "server-check",
        Impact.ROUTES,
        Alert.SOURCE_INCOMPLETE,
        "fails the {}",
        "See docs/troubleshoot.md#kea-fails-a-check"),
    /** A live feeder does not confirm that it receives all updates. */
    UNCONFIRMED(
        "unconfirmed",
        Impact.LEASES,
        Alert.SOURCE_INCOMPLETE_UNLESS_STOPPED,
        "has no recent confirmation from its feeder {}",
        "On its host, run systemctl status 'bindery-*@*' and read its log"),
    /** The cluster kept other versions of leases than a resync reported. */
    DIFFERS(
        "differs",
        Impact.LEASES,
        Alert.SOURCE_INCOMPLETE,
        "had {} that differed from its DHCP server at the last resync of feeder {}",
        "Compare bindery lease find with the servers. Remove a retired feeder or source, then"
            + " resync"),
    /** A requestor needs relay data, and almost no lease includes it. */
    NO_RELAYS(
        "no-relays",
        Impact.ROUTES,
        Alert.SOURCE_INCOMPLETE,
        "sends leases without relay data",
        "Make the requestor query by link, or make the DHCP server store relay data if it can"),
    /** A requestor needs relay-IDs, and relay data rarely includes one. */
    NO_RELAY_IDS(
        "no-relay-ids",
        Impact.ROUTES,
        Alert.SOURCE_INCOMPLETE,
        "sends leases without a relay-ID",
        "Configure the relays to send the Relay-ID option (53), or query by link or remote-ID"),
    /** Leases are on links that are not configured. */
    UNKNOWN_LINK(
        "unknown-link",
        Impact.ROUTES,
        Alert.SOURCE_INCOMPLETE,
        "{} on unknown links",
        "Define the link with its prefixes, subnet id or alias (bindery link put, bindery link"
            + " import-kea). For delegated prefixes, add their pool to the link (bindery link put"
            + " NAME PREFIX --pool POOL). If a command added the subnet to Kea, add it to Kea's"
            + " file too, or give the feeder Kea's control socket"),
    /** Leases carry the subnet id of another link than the one they are on. */
    SUBNET_IDS(
        "subnet-ids",
        Impact.ROUTES,
        Alert.SOURCE_INCOMPLETE,
        "uses subnet ids that do not match the links",
        "Import the DHCP server's configuration again (bindery link import-kea), or update the"
            + " subnet ids of the links. If the links are up to date, the lease is from before the"
            + " subnets were renumbered, or its relay has moved to another subnet"),
    /** Two sources assign one lease to different clients. */
    CONFLICT(
        "fight",
        Impact.LEASES,
        Alert.SOURCE_INCOMPLETE,
        "conflict over {}",
        "A cluster has one address space, so VRFs with the same prefixes need a cluster each."
            + " Otherwise give the DHCP servers pools that do not overlap, or stop the feeder of"
            + " the unused server and remove its source (bindery source remove)"),
    /** The server's clock differs from cluster time. */
    CLOCK(
        "clock",
        Impact.NOTHING,
        Alert.SOURCE_WARNING,
        "has a clock that is {}s {} cluster time",
        "Check time synchronization (NTP) on the hosts of the DHCP server and its feeder, and on"
            + " the nodes"),
    /** Updates from the server may be missing. */
    GAP(
        "gap",
        Impact.LEASES,
        Alert.SOURCE_INCOMPLETE_UNLESS_STOPPED,
        "may be missing lease updates since {}",
        "See the feeder's log for the cause, and check that it can reach each of its servers"),
    /** The server grants leases without reporting them. */
    UNREPORTED(
        "unreported",
        Impact.LEASES,
        Alert.SOURCE_INCOMPLETE,
        "has a DHCP server that grants leases without sending updates to its feeder",
        "Check that the feeder of each server is running and is listed as a peer, and that lease"
            + " updates are on (Kea: send-lease-updates)"),
    /** A feeder is connected, but the renewals that were due have not arrived. */
    NO_RENEWALS(
        "no-renewals",
        Impact.LEASES,
        Alert.SOURCE_INCOMPLETE_UNLESS_STOPPED,
        "gets no renewals",
        "Check whether clients get leases. If they do, find the server that grants them and the"
            + " file that it writes, and feed from there before the stored leases expire. If they"
            + " do not, this warning ends with the next grant"),
    /** A source with a continuously running feeder has stopped sending. */
    SILENT(
        "silent",
        Impact.LEASES,
        Alert.of("BinderySourceSilent", "BinderySourceDisconnected", "BinderyKeaUnreachable"),
        "is silent",
        "Check that its feeder is running and can reach the DHCP server. Until then, queries that"
            + " match only its expired leases get QueryTerminated instead of an empty answer."
            + " Answers with live leases still succeed, but may lack others"),
    /** None of the source's long-running feeders is connected to a node. */
    DISCONNECTED(
        "disconnected",
        Impact.LEASES,
        Alert.of("BinderySourceDisconnected"),
        "is disconnected",
        "On the feeder's host, run systemctl status 'bindery-*@*', and start the feeder or check"
            + " its log and its network. Only if the DHCP server is retired, delete all its leases"
            + " with bindery source remove {source}"),
    /** A feeder commits updates long after the server made them. */
    BEHIND(
        "behind",
        Impact.LEASES,
        Alert.of("BinderySourceBehind", "BinderySourceDisconnected"),
        "is behind",
        "Check the load of the nodes and of the feeder's host. A kea-ha feeder is also slow while"
            + " it waits for each commit (event=kea_commit_wait in its log)"),
    /** The first resync was incomplete, and no complete one has followed. */
    PARTLY_FED(
        "partly-fed",
        Impact.LEASES,
        Alert.SOURCE_INCOMPLETE,
        "is only partly loaded",
        "Fix any rejected leases, then run a full resync. After a restore or a loss of updates,"
            + " running feeders resync by themselves, but you must repeat each one-time import"),
    /** Two processes use one feeder name. The cluster cannot know which is the right one. */
    DUPLICATE_FEEDER(
        "duplicate-feeder",
        Impact.LEASES,
        Alert.SOURCE_INCOMPLETE,
        "has more than one feeder named {}",
        "To make the guest or waiting feeder the owner, stop the other feeder, and reload the remaining one"
            + " (systemctl reload). If the guest or waiting feeder is on a copied host, stop that"
            + " feeder instead"),
    /** The feeder of a second host is not running, although its server may serve clients. */
    STOPPED_GUEST(
        "stopped-guest",
        Impact.LEASES,
        Alert.SOURCE_INCOMPLETE,
        "gets no updates from {}",
        "If that DHCP server is in use, start its feeder. Otherwise run bindery source"
            + " remove-feeder {source} {feeder}, which removes no lease"),
    /** The certificate of a long-running feeder expires soon. */
    CERTIFICATE(
        "certificate",
        Impact.NOTHING,
        Alert.SOURCE_WARNING,
        "has a feeder whose certificate {}",
        "Renew the certificate (docs/reference/secure.md#renew-certificates). This warning ends at the"
            + " feeder's next connection, within 90 minutes"),
    /** A resync omitted leases, or had older versions. Its remedy depends on their number. */
    SWEEP_HELD(
        "sweep-held",
        Impact.NOTHING,
        Alert.of("BinderySweepHeld"),
        "has not reported {} of its {} since a resync",
        HeldSweepAdvice.forSource("{source}", false));

    private final ProblemType type;

    Kind(String name, Impact impact, Alert alert, String text, String remedy) {
      type = new ProblemType(name, impact, alert, text, remedy);
    }

    /** Returns the name used in metrics and command output. */
    public String label() {
      return type.name();
    }
  }

  public SourceWarning {
    sources = List.copyOf(sources);
  }

  /**
   * Creates a warning with the text and the remedy of its kind.
   *
   * @param feeder empty if the warning concerns the whole source
   * @param values replace the placeholders in the text
   */
  static SourceWarning of(
      Kind kind, List<String> sources, String feeder, String evidence, Object... values) {
    String summary =
        (sources.size() == 1 ? "source " : "sources ")
            + String.join(" and ", sources)
            + " "
            + MessageFormatter.basicArrayFormat(kind.type.text(), values);
    String remedy =
        kind.type.remedy().replace("{source}", sources.get(0)).replace("{feeder}", feeder);
    return new SourceWarning(
        kind,
        sources,
        feeder.isEmpty() ? "" : "feeder " + feeder,
        summary,
        summary + ": " + evidence,
        remedy,
        kind.type.impact().canCostRoutes(),
        kind.type.impact().hidesLeases());
  }

  private SourceWarning withRemedy(String other) {
    return new SourceWarning(
        kind, sources, subject, summary, cause, other, canCostRoutes, hidesLeases);
  }

  /** Returns this warning with the command that removes a feeder that is not connected. */
  SourceWarning withRemovalOfFeeder(String feeder) {
    return withRemedy(
        "%s. If another feeder has replaced it, run bindery source remove-feeder %s %s, which removes no lease"
            .formatted(remedy, sources.get(0), feeder));
  }

  /** Returns this warning with the command that removes a guest at the end of its remedy. */
  SourceWarning withRemovalOfGuest(String guest) {
    return withRemedy(
            "%s. After you have stopped the guest, run bindery source remove-feeder %s %s"
                .formatted(remedy, sources.get(0), guest))
        .withReloadOfOwner();
  }

  /** Returns this warning with a reload at the end of its remedy, which removes a guest. */
  SourceWarning withReloadOfOwner() {
    return withRemedy(remedy + ", and reload the owner");
  }

  /** Returns this warning for a guest that has served no client of the owner. */
  SourceWarning asIdleSpare() {
    return new SourceWarning(
        kind,
        sources,
        subject,
        summary,
        cause + ". The guest has served no client of the owner",
        "A spare needs no action. " + remedy,
        /* canCostRoutes= */ false,
        /* hidesLeases= */ false);
  }

  /** Returns this warning about a hold with the remedy for a few leases. */
  SourceWarning withRemedyForSmallHold() {
    return withRemedy(HeldSweepAdvice.forSource(sources.get(0), true));
  }

  static SourceWarning ofFinding(String source, String feeder, FeederFinding finding) {
    String subject = "check " + finding.getName() + " of feeder " + feeder;
    SourceWarning warning =
        of(Kind.SERVER_CHECK, List.of(source), feeder, finding.getMessage(), subject);
    return new SourceWarning(
        warning.kind,
        warning.sources,
        subject,
        warning.summary,
        warning.cause,
        warning.remedy,
        finding.getHidesLeases() || !finding.getName().equals(NodeApi.UPDATE_PATH_CHECK),
        finding.getHidesLeases());
  }

  /** Identifies a warning while its evidence changes. */
  record Key(Kind kind, List<String> sources, String subject) {}

  Key key() {
    return new Key(kind, sources, subject);
  }

  /** Returns the cause and the remedy. */
  public String text() {
    return HealthCheck.describe(toProblem());
  }

  Problem toProblem() {
    return Problem.newBuilder()
        .setName(kind.label())
        .addAllSources(sources)
        .setCause(cause)
        .setRemedy(remedy)
        .setCanCostRoutes(canCostRoutes())
        .build();
  }

  public boolean matches(Kind expectedKind, String source) {
    return kind == expectedKind && sources.contains(source);
  }
}

package bindery.dhcpd;

import bindery.base.ProblemType;
import bindery.base.ProblemType.Impact;
import bindery.dhcpd.DhcpdConfig.Host;
import bindery.feeder.FeedEntry;
import bindery.feeder.FeedEntry.LineRange;
import bindery.feeder.FindingSender;
import bindery.feeder.StateFile;
import bindery.model.DhcpTime;
import bindery.model.Duid;
import bindery.model.Ipv6Prefix;
import bindery.model.UpdateLimits;
import bindery.util.Plural;
import bindery.v1.Exchange;
import bindery.v1.Finding;
import bindery.v1.LeaseKind;
import bindery.v1.LeaseUpdate;
import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the fixed addresses and prefixes that dhcpd serves, and converts them to infinite leases.
 *
 * <p>dhcpd reads its configuration only at its start, so the files can differ from what it serves.
 * Each read adds the new leases. It changes a known lease only if dhcpd has started since the last
 * edit, and removes one only if the read was also complete.
 *
 * <p>No client sends a message for these leases, so their CLT is the time at which the feeder has
 * seen a change or dhcpd's start. A later CLT would replace the grants of another server, such as
 * the Kea that has replaced dhcpd.
 *
 * <p>A state file keeps the known leases across restarts of the feeder. Its first line is the CLT,
 * in seconds since 1970. Each further line has a lease, the client's DUID, and the host's address
 * or {@code -}. Not thread-safe.
 */
public final class FixedHosts {
  private static final Logger LOG = LoggerFactory.getLogger(FixedHosts.class);

  private static final Path DEFAULT_CONFIG = Path.of("/etc/dhcp/dhcpd6.conf");
  // Another lease file may belong to another server than the default configuration.
  private static final Set<Path> DEFAULT_LEASE_FILES =
      Set.of(Path.of("/var/lib/dhcp/dhcpd6.leases"), Path.of("/var/lib/dhcpd/dhcpd6.leases"));
  private static final long CLT_LEAD_SECONDS_MAX = 2;
  private static final int NOTE_CHARS_MAX = 900;
  private static final ProblemType FIXED_HOSTS =
      ProblemType.ofFeederCheck("fixed-hosts", Impact.NOTE, ProblemType.OWN_TEXT, /* remedy= */ "");
  // Enough for DhcpdConfig.LEASES_MAX lines with the longest DUID.
  private static final int STATE_BYTES_MAX = 64 << 20;
  private static final String NO_ADDRESS = "-";

  private final Optional<Path> configFile;
  private final Optional<StateFile> stateFile;
  private Map<String, Holder> leases = Map.of(); // by the text of the address or prefix
  private long cltt;
  private boolean needsNewCltt;
  private boolean isSaved = true;
  private volatile List<Finding> findings = List.of();

  /** Identifies a host. One client can have a host on each link. */
  private record Holder(Duid client, String address) {}

  /**
   * Loads the known leases.
   *
   * @param configFile empty to feed no hosts
   * @param stateFile empty to keep the known leases only in memory
   */
  public FixedHosts(Optional<Path> configFile, Optional<Path> stateFile) {
    this.configFile = configFile;
    this.stateFile =
        stateFile
            .filter(unused -> configFile.isPresent())
            .map(file -> new StateFile(file, STATE_BYTES_MAX));
    this.stateFile.ifPresent(this::load);
  }

  /** Returns the configuration of the packaged dhcpd, if this is its lease file. */
  public static Optional<Path> defaultConfig(Path leaseFile) {
    return Optional.of(DEFAULT_CONFIG)
        .filter(unused -> DEFAULT_LEASE_FILES.contains(leaseFile.toAbsolutePath().normalize()));
  }

  /**
   * Reads the configuration again, and notes what it cannot feed.
   *
   * @param start when dhcpd has last started; empty if that is unknown
   * @return whether a lease was removed
   */
  boolean refresh(Optional<Instant> start) {
    if (configFile.isEmpty()) {
      LOG.info(
          "event=fixed_hosts the feeder reads no hosts with a fixed address or prefix; to feed them, set --dhcpd-config");
      return false;
    }
    DhcpdConfig config = DhcpdConfig.read(configFile.get());
    List<String> notes = new ArrayList<>();
    Map<String, Holder> configured = leasesOf(config, notes);
    boolean isLoaded = start.isPresent() && !config.changed().isAfter(start.get());
    Map<String, Holder> next = new TreeMap<>(configured);
    if (!isLoaded) {
      next.putAll(leases);
    } else if (config.error().isPresent()) {
      leases.forEach(next::putIfAbsent);
    }
    boolean hasRemoved = !next.keySet().containsAll(leases.keySet());
    needsNewCltt |=
        !next.equals(leases)
            || (!next.isEmpty() && start.filter(time -> time.getEpochSecond() > cltt).isPresent());
    leases = next;
    long kept =
        next.entrySet().stream().filter(lease -> !configured.entrySet().contains(lease)).count();
    if (config.error().isPresent()) {
      notes.add(
          "cannot read the whole configuration: %s; hosts may be missing, and none is removed; fix the file or its permissions, and restart dhcpd"
              .formatted(config.error().get()));
    } else if (kept > 0) {
      notes.add(
          "the feeder keeps %s from an earlier configuration until dhcpd restarts"
              .formatted(count(kept)));
    }
    LOG.info("event=fixed_hosts {} has {} to feed", configFile.get(), count(configured.size()));
    notes.forEach(note -> LOG.info("event=fixed_hosts {}", note));
    findings = notes.stream().map(FixedHosts::toFinding).toList();
    return hasRemoved;
  }

  /** Gives the next entries a new CLT, because another feeder may have sent a later one. */
  void renew() {
    needsNewCltt = true;
  }

  /** Returns the notes of the last read. Thread-safe. */
  public List<Finding> findings() {
    return findings;
  }

  private static String count(long leases) {
    return Plural.of(leases, "fixed address or prefix", "fixed addresses or prefixes");
  }

  private Map<String, Holder> leasesOf(DhcpdConfig config, List<String> notes) {
    Map<String, List<String>> skippedHosts = new TreeMap<>(); // by reason
    Map<String, List<Holder>> claims = new HashMap<>();
    for (Host host : config.hosts()) {
      Optional<String> problem = problemOf(host, config);
      if (problem.isPresent()) {
        skippedHosts.computeIfAbsent(problem.get(), unused -> new ArrayList<>()).add(host.name);
      } else if (host.client != null) {
        Holder holder =
            new Holder(host.client, host.address == null ? NO_ADDRESS : host.address.toString());
        Stream.concat(Stream.ofNullable(host.address), host.prefixes.stream())
            .forEach(
                lease ->
                    claims
                        .computeIfAbsent(lease.toString(), unused -> new ArrayList<>())
                        .add(holder));
      }
    }
    skippedHosts.forEach(
        (reason, names) ->
            notes.add(
                "cannot feed %s, such as %s: %s"
                    .formatted(Plural.of(names.size(), "host"), names.get(0), reason)));

    Map<String, Holder> result = new HashMap<>();
    List<String> shared = new ArrayList<>();
    claims.forEach(
        (lease, holders) -> {
          // dhcpd grants a lease to every client that has it in a host. The known one keeps it.
          boolean isShared = holders.stream().map(Holder::client).distinct().count() > 1;
          holders.stream()
              .filter(holder -> !isShared || holder.equals(leases.get(lease)))
              .findFirst()
              .ifPresent(holder -> result.put(lease, holder));
          if (isShared) {
            shared.add(lease);
          }
        });
    if (!shared.isEmpty()) {
      notes.add(
          "several clients share %s, such as %s; the feeder keeps a client that it already feeds, and adds none; delete the unused hosts"
              .formatted(count(shared.size()), shared.get(0)));
    }
    return result;
  }

  private static Optional<String> problemOf(Host host, DhcpdConfig config) {
    if (host.client == null) {
      return Optional.of(
          "the client's DUID is unknown; use host-identifier option dhcp6.client-id, or see docs/reference/servers.md#feed-other-hosts");
    }
    // The subnet may be in a file that could not be read.
    if (host.address != null && config.error().isEmpty() && !config.hasSubnetFor(host.address)) {
      return Optional.of("dhcpd ignores a host whose fixed-address6 is in no subnet6");
    }
    // The cluster would reject such a host, and every resync would then be incomplete.
    boolean isStorable =
        host.prefixes.size() < UpdateLimits.LEASES_MAX
            && host.prefixes.stream().allMatch(prefix -> prefix.length() > 0)
            && Stream.concat(
                    Stream.ofNullable(host.address),
                    host.prefixes.stream().map(Ipv6Prefix::address))
                .noneMatch(address -> address.isUnspecified() || address.isMulticast());
    return isStorable
        ? Optional.empty()
        : Optional.of(
            "the cluster cannot store its leases (expected a unicast address, and fewer than "
                + UpdateLimits.LEASES_MAX
                + " unicast prefixes)");
  }

  private static Finding toFinding(String note) {
    return FindingSender.toFinding(FIXED_HOSTS, FindingSender.toMessageText(note, NOTE_CHARS_MAX));
  }

  /**
   * Returns one update for each host. A prefix that is in no pool then gets the link of its host's
   * address.
   */
  List<FeedEntry> entries(Instant now) {
    // The updates are copies, because no client has sent a message. A copy wins only if it is
    // newer.
    long second = now.getEpochSecond();
    if (needsNewCltt || cltt > second + CLT_LEAD_SECONDS_MAX) {
      cltt = Math.max(second, Math.min(cltt + 1, second + CLT_LEAD_SECONDS_MAX));
      needsNewCltt = false;
      isSaved = false;
    }
    Map<Holder, Exchange.Builder> exchanges = new LinkedHashMap<>();
    leases.forEach(
        (lease, holder) ->
            exchanges
                .computeIfAbsent(holder, unused -> Exchange.newBuilder())
                .setClient(ByteString.copyFrom(holder.client().octets().toArray()))
                .setCltt(cltt)
                .setCopy(true)
                .addLeases(toUpdate(lease)));
    LineRange lines = LineRange.of(configFile.map(Path::toString).orElse("-"), 1);
    return exchanges.values().stream()
        .<FeedEntry>map(exchange -> new FeedEntry.Update(lines, exchange.build()))
        .toList();
  }

  private static LeaseUpdate toUpdate(String lease) {
    boolean isPrefix = lease.contains("/");
    Ipv6Prefix prefix = Ipv6Prefix.parse(isPrefix ? lease : lease + "/128");
    return LeaseUpdate.newBuilder()
        .setOperation(LeaseUpdate.Operation.PUT)
        .setKind(isPrefix ? LeaseKind.PREFIX : LeaseKind.ADDRESS)
        .setAddress(ByteString.copyFrom(prefix.address().toArray()))
        .setPrefixLength(isPrefix ? prefix.length() : 0)
        .setPreferred((int) DhcpTime.INFINITY)
        .setValid((int) DhcpTime.INFINITY)
        .build();
  }

  /** Saves the last {@link #entries} if they have changed. A failure is only logged. */
  void save() {
    if (stateFile.isEmpty() || isSaved) {
      return;
    }
    String text =
        leases.entrySet().stream()
            .map(
                lease ->
                    "%s %s %s\n"
                        .formatted(
                            lease.getKey(), lease.getValue().client(), lease.getValue().address()))
            .collect(Collectors.joining());
    isSaved =
        stateFile
            .get()
            .save(
                cltt + "\n" + text,
                (path, reason) ->
                    LOG.warn(
                        "event=position_not_saved cannot save the fixed hosts: {}; feeding continues; check the space and permissions of the position file's directory",
                        reason));
  }

  private void load(StateFile file) {
    file.load(
        this::parse,
        (path, reason) ->
            LOG.warn(
                "event=position_unusable cannot read {}: {}; the feeder takes the fixed hosts from dhcpd's configuration",
                path,
                reason));
  }

  private void parse(List<String> lines) {
    leases = new TreeMap<>();
    cltt = Long.parseLong(lines.stream().findFirst().orElse(""));
    for (String line : lines.subList(1, lines.size())) {
      String[] fields = line.split(" ", -1);
      if (fields.length != 3) {
        throw new IllegalArgumentException("expected three fields on each line");
      }
      var unused = toUpdate(fields[0]);
      leases.put(fields[0], new Holder(Duid.parse(fields[1]), fields[2]));
    }
  }
}

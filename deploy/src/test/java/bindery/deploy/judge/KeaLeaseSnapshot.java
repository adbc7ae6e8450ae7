package bindery.deploy.judge;

import bindery.deploy.testbed.client.RawDhcpMessage;
import bindery.deploy.testbed.client.RawDhcpOption;
import bindery.deploy.testbed.client.SimulatedRelayHop;
import bindery.deploy.testbed.kea.KeaServer;
import bindery.deploy.testbed.load.LoadNetwork;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Holds the leases that Kea reports at one point in time, as the expected result of a test. With
 * several servers, the newest version of each lease wins.
 */
public final class KeaLeaseSnapshot {
  public static final long INFINITE = 0xffff_ffffL;

  private static final int STATE_ACTIVE = 0;
  private static final int STATE_DECLINED = 1;
  private static final int RESULT_EMPTY = 3;
  private static final HexFormat HEX = HexFormat.of();

  // How long Kea waits for its partner to acknowledge a lease update.
  private static final Duration HA_TIMEOUT = Duration.ofSeconds(10);

  private final long takenAt;
  private final Map<String, Lease> leases = new TreeMap<>();
  private final Map<String, Set<String>> lastGrantRemoteIds = new HashMap<>();
  private ReplacedLeases replaced = new ReplacedLeases(List.of());
  private boolean isPartial;

  /**
   * An active lease. All times are in epoch seconds.
   *
   * @param link an address on its link
   * @param client the DUID in hexadecimal
   * @param preferredUntil {@link #INFINITE} if it never expires
   * @param relayIds its relay-IDs in hexadecimal
   * @param remoteIds its remote-IDs in hexadecimal, each including its enterprise number
   * @param isDisputed whether another server reports, for the same second, that the lease ended or
   *     has another holder; or that another holder has ended it since; or a dead server may have
   *     ended it
   * @param clockSkew how many seconds the granting server's clock may have been ahead; a node
   *     returns no more lifetime than the client was granted
   */
  public record Lease(
      String link,
      String client,
      long cltt,
      long preferredUntil,
      long validUntil,
      Set<String> relayIds,
      Set<String> remoteIds,
      boolean isDisputed,
      long clockSkew) {
    private Lease disputed() {
      return new Lease(
          link, client, cltt, preferredUntil, validUntil, relayIds, remoteIds, true, clockSkew);
    }

    private Lease withoutRelays() {
      return new Lease(
          link,
          client,
          cltt,
          preferredUntil,
          validUntil,
          Set.of(),
          Set.of(),
          isDisputed,
          clockSkew);
    }

    /** Returns a copy with other remote-IDs. */
    public Lease withRemoteIds(Set<String> newRemoteIds) {
      return new Lease(
          link,
          client,
          cltt,
          preferredUntil,
          validUntil,
          relayIds,
          newRemoteIds,
          isDisputed,
          clockSkew);
    }

    private Lease withClockSkew(long seconds) {
      return new Lease(
          link, client, cltt, preferredUntil, validUntil, relayIds, remoteIds, isDisputed, seconds);
    }

    /** Returns true if the lease has not expired at this time. */
    public boolean isValidAt(long time) {
      return validUntil == INFINITE || validUntil >= time;
    }
  }

  private KeaLeaseSnapshot(long takenAt) {
    this.takenAt = takenAt;
  }

  /**
   * Reads all leases from the running servers. For a server that is down, its last response is
   * used: a lease that differs there and is not older is marked as disputed.
   *
   * @param lastResponses the last response of each server; updated by this call
   * @param hasOutdatedServer whether a server restarted with outdated leases. A lease that only one
   *     server holds may then have ended, and Kea 2.2 keeps no record of that.
   */
  public static KeaLeaseSnapshot read(
      List<KeaServer> servers, Map<KeaServer, JsonNode> lastResponses, boolean hasOutdatedServer)
      throws IOException {
    KeaLeaseSnapshot snapshot = new KeaLeaseSnapshot(System.currentTimeMillis() / 1_000);
    List<JsonNode> ended = new ArrayList<>();
    Map<String, Integer> holderCounts = new HashMap<>();
    List<JsonNode> downServerLeases = new ArrayList<>();
    for (KeaServer kea : servers) {
      if (!kea.process().isAlive()) {
        snapshot.isPartial = true;
        leaseArray(lastResponses.getOrDefault(kea, MissingNode.getInstance()))
            .forEach(downServerLeases::add);
        continue;
      }
      JsonNode response = kea.command("lease6-get-all");
      int result = response.get("result").asInt();
      if (result != 0 && result != RESULT_EMPTY) {
        throw new IOException("Kea refused lease6-get-all: " + response);
      }
      lastResponses.put(kea, response);
      for (JsonNode lease : leaseArray(response)) {
        if (isHeld(lease)) {
          holderCounts.merge(key(lease), 1, Integer::sum);
          snapshot.leases.merge(key(lease), parseLease(lease), KeaLeaseSnapshot::newer);
        } else {
          ended.add(lease);
        }
      }
    }
    ended.forEach(snapshot::applyEnd);
    downServerLeases.forEach(snapshot::disputeIfDifferent);
    if (hasOutdatedServer) {
      snapshot.leases.replaceAll(
          (key, lease) ->
              holderCounts.getOrDefault(key, 0) < servers.size() ? lease.disputed() : lease);
    }
    return snapshot;
  }

  private static JsonNode leaseArray(JsonNode response) {
    return response.path("arguments").path("leases");
  }

  private static boolean isHeld(JsonNode lease) {
    return lease.get("state").asInt() == STATE_ACTIVE && lease.get("valid-lft").asLong() > 0;
  }

  private void disputeIfDifferent(JsonNode downServerLease) {
    leases.computeIfPresent(
        key(downServerLease),
        (key, lease) -> {
          boolean isSame = isHeld(downServerLease) && parseLease(downServerLease).equals(lease);
          return downServerLease.get("cltt").asLong() >= lease.cltt() && !isSame
              ? lease.disputed()
              : lease;
        });
  }

  /**
   * Marks as disputed each lease whose Release or Decline was in progress when a server was killed,
   * while that server is down. It may have reported the end to its feeder, but not to its partner.
   *
   * @param unansweredEnds when each message was first sent, by lease
   */
  public void disputeEndsInProgress(Map<String, Instant> unansweredEnds, Instant killedAt) {
    unansweredEnds.forEach(
        (key, sentAt) -> {
          if (isPartial && sentAt.isBefore(killedAt) && sentAt.plus(HA_TIMEOUT).isAfter(killedAt)) {
            leases.computeIfPresent(
                key,
                (unused, lease) ->
                    lease.cltt() <= sentAt.getEpochSecond() ? lease.disputed() : lease);
          }
        });
  }

  void setReplaced(ReplacedLeases replaced) {
    this.replaced = replaced;
  }

  /** Returns whether this is an old copy of a lease that its client has released and replaced. */
  boolean isReplaced(String key, Lease lease) {
    return replaced.contains(lease.client(), key, lease.cltt());
  }

  /**
   * Excludes the relay data of these clients from the comparison. Kea 3 stores no relay data for a
   * lease that is released and granted again. And if two partitioned servers each grant such a
   * client a lease in the same second, either one's relay data may remain until the client renews.
   */
  public void ignoreRelayData(Set<String> clients) {
    leases.replaceAll(
        (key, lease) -> clients.contains(lease.client()) ? lease.withoutRelays() : lease);
  }

  /**
   * Records where each client was last granted a lease, according to the client itself. Kea can
   * lose this: a client moves and renews with one of two partitioned servers, and after they
   * reconnect, the other server's lease replaces the renewed one.
   *
   * @param remoteIds remote-IDs by DUID
   */
  public void addGrants(Map<String, Set<String>> remoteIds) {
    lastGrantRemoteIds.putAll(remoteIds);
  }

  /**
   * Returns the remote-IDs of the last grant to the lease's client, or Kea's if no grant is known.
   */
  public Set<String> lastGrantRemoteIds(Lease lease) {
    return lastGrantRemoteIds.getOrDefault(lease.client(), lease.remoteIds());
  }

  /**
   * Marks the leases that were granted while a server's clock was ahead. The interval is in real
   * time.
   */
  public void allowClockSkew(long seconds, long from, long to) {
    leases.replaceAll(
        (key, lease) ->
            lease.cltt() >= from && lease.cltt() <= to + seconds
                ? lease.withClockSkew(seconds)
                : lease);
  }

  private static Lease newer(Lease one, Lease other) {
    if (one.cltt() == other.cltt() && !one.equals(other)) {
      return one.disputed(); // granted by two partitioned servers
    }
    return other.cltt() > one.cltt() ? other : one;
  }

  private void applyEnd(JsonNode end) {
    long cltt = end.get("cltt").asLong();
    leases.computeIfPresent(
        key(end),
        (unused, lease) -> {
          if (cltt < lease.cltt()) {
            return lease;
          }
          // Partitioned servers grant one address to two clients. If one client releases it, the
          // other still holds it at its own server.
          boolean endsHolder =
              end.get("state").asInt() == STATE_DECLINED || client(end).equals(lease.client());
          return cltt > lease.cltt() && endsHolder ? null : lease.disputed();
        });
  }

  private static String client(JsonNode json) {
    return json.get("duid").asText().replace(":", "");
  }

  /** Returns the leases of a server's response whose keys appear in a text. */
  public static List<JsonNode> namedIn(String text, JsonNode response) {
    List<JsonNode> named = new ArrayList<>();
    leaseArray(response).forEach(named::add);
    named.removeIf(lease -> !text.contains(key(lease)));
    return named;
  }

  private static String key(JsonNode lease) {
    boolean isPrefix = lease.get("type").asText().equals("IA_PD");
    return (isPrefix ? "prefix/" : "address/")
        + HEX.formatHex(SimulatedRelayHop.parseAddress(lease.get("ip-address").asText()))
        + "/"
        + (isPrefix ? lease.get("prefix-len").asInt() : 128);
  }

  private static Lease parseLease(JsonNode lease) {
    long cltt = lease.get("cltt").asLong();
    Set<String> relayIds = new HashSet<>();
    Set<String> remoteIds = new HashSet<>();
    JsonNode context = lease.path("user-context").path("ISC");
    // Kea before 2.3.2 uses the key "relays".
    for (JsonNode hop : context.path(context.has("relays") ? "relays" : "relay-info")) {
      byte[] options = HEX.parseHex(hop.get("options").asText().substring(2));
      for (RawDhcpOption option : RawDhcpOption.parse(options, 0, options.length)) {
        if (option.code() == RawDhcpMessage.RELAY_ID) {
          relayIds.add(HEX.formatHex(option.data()));
        } else if (option.code() == RawDhcpMessage.REMOTE_ID) {
          remoteIds.add(HEX.formatHex(option.data()));
        }
      }
    }
    return new Lease(
        LoadNetwork.linkAddress(lease.get("subnet-id").asLong()),
        client(lease),
        cltt,
        until(cltt, lease.get("preferred-lft").asLong()),
        until(cltt, lease.get("valid-lft").asLong()),
        relayIds,
        remoteIds,
        false,
        0);
  }

  private static long until(long cltt, long lifetime) {
    return lifetime == INFINITE ? INFINITE : cltt + lifetime;
  }

  /**
   * Returns true if a server is down. It may have had newer leases that no other server received.
   */
  public boolean isPartial() {
    return isPartial;
  }

  /** Returns the time of the snapshot, in epoch seconds. */
  public long takenAt() {
    return takenAt;
  }

  /**
   * Returns the leases by {@code KIND/ADDRESS-HEX/LENGTH}. Some may have expired without Kea having
   * reclaimed them yet.
   */
  public Map<String, Lease> leases() {
    return leases;
  }
}

package bindery.deploy.kea;

import bindery.deploy.WireOption;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Kea's own word on the leases that it holds, at one instant; of several servers the newest word on
 * each lease.
 */
final class Truth {
  static final long INFINITE = 0xffff_ffffL;

  private static final int ACTIVE = 0;
  private static final int EMPTY = 3;
  private static final HexFormat HEX = HexFormat.of();

  private final long at;
  private final Map<String, Lease> leases = new TreeMap<>();
  private final Map<String, Set<String>> grantedAt = new HashMap<>();
  private boolean isPartial;

  /**
   * A lease in the state in which it may be told of.
   *
   * @param link an address on its link
   * @param client the DUID in hexadecimal
   * @param cltt seconds since 1970, as all instants here
   * @param preferredUntil {@link #INFINITE} for ever
   * @param relays its relay-IDs in hexadecimal
   * @param remotes its remote-IDs in hexadecimal, each with its enterprise number
   * @param isDisputed whether another server says of the same second that it has ended, or who else
   *     holds it
   * @param ahead how many seconds the clock by which it was granted may have been ahead: a node
   *     tells no more than what its client was granted then
   */
  record Lease(
      String link,
      String client,
      long cltt,
      long preferredUntil,
      long validUntil,
      Set<String> relays,
      Set<String> remotes,
      boolean isDisputed,
      long ahead) {
    /** Whom it belongs to, where. */
    String binding() {
      return client + "@" + link;
    }

    private Lease disputed() {
      return new Lease(
          link, client, cltt, preferredUntil, validUntil, relays, remotes, true, ahead);
    }

    private Lease withoutRelays() {
      return new Lease(
          link, client, cltt, preferredUntil, validUntil, Set.of(), Set.of(), isDisputed, ahead);
    }

    /** The same behind other remote-IDs. */
    Lease movedTo(Set<String> others) {
      return new Lease(
          link, client, cltt, preferredUntil, validUntil, relays, others, isDisputed, ahead);
    }

    private Lease grantedAhead(long seconds) {
      return new Lease(
          link, client, cltt, preferredUntil, validUntil, relays, remotes, isDisputed, seconds);
    }

    /** Whether it has not run out by then. */
    boolean lastsUntil(long instant) {
      return validUntil == INFINITE || validUntil >= instant;
    }
  }

  private Truth(long at) {
    this.at = at;
  }

  /**
   * Asks those servers that run for all their leases. Of one that is down counts what it said last:
   * where that is no older than the word of the others, it is as if they did not agree.
   *
   * @param answers of each server, as it was asked last; takes those of now
   * @param isOutdated whether one came back with old leases: what only one holds may have ended
   *     since, of which Kea 2.2 keeps no trace
   */
  static Truth of(List<Kea> keas, Map<Kea, JsonNode> answers, boolean isOutdated)
      throws IOException {
    Truth truth = new Truth(System.currentTimeMillis() / 1_000);
    Map<String, Long> ended = new HashMap<>();
    Map<String, Integer> holders = new HashMap<>();
    List<JsonNode> former = new ArrayList<>();
    for (Kea kea : keas) {
      if (!kea.daemon().isAlive()) {
        truth.isPartial = true;
        leases(answers.getOrDefault(kea, MissingNode.getInstance())).forEach(former::add);
        continue;
      }
      JsonNode answer = kea.command("lease6-get-all");
      int result = answer.get("result").asInt();
      if (result != 0 && result != EMPTY) {
        throw new IOException("Kea does not tell its leases: " + answer);
      }
      answers.put(kea, answer);
      for (JsonNode lease : leases(answer)) {
        if (isHeld(lease)) {
          holders.merge(key(lease), 1, Integer::sum);
          truth.leases.merge(key(lease), lease(lease), Truth::newer);
        } else {
          ended.merge(key(lease), lease.get("cltt").asLong(), Math::max);
        }
      }
    }
    ended.forEach(truth::end);
    former.forEach(truth::doubt);
    if (isOutdated) {
      truth.leases.replaceAll(
          (key, lease) -> holders.getOrDefault(key, 0) < keas.size() ? lease.disputed() : lease);
    }
    return truth;
  }

  private static JsonNode leases(JsonNode answer) {
    return answer.path("arguments").path("leases");
  }

  private static boolean isHeld(JsonNode lease) {
    return lease.get("state").asInt() == ACTIVE && lease.get("valid-lft").asLong() > 0;
  }

  private void doubt(JsonNode former) {
    leases.computeIfPresent(
        key(former),
        (key, lease) -> {
          boolean isSame = isHeld(former) && lease(former).equals(lease);
          return former.get("cltt").asLong() >= lease.cltt() && !isSame ? lease.disputed() : lease;
        });
  }

  /**
   * Leaves open where these clients are. Kea 3 has no relays of a lease that was released and is
   * granted again; and of two servers that grant such a client something in one second, each alone,
   * either may be the one whose word of its relays stays until it renews.
   */
  void passOverRelays(Set<String> clients) {
    leases.replaceAll(
        (key, lease) -> clients.contains(lease.client()) ? lease.withoutRelays() : lease);
  }

  /**
   * Adds where clients were granted leases last, by their own word. Kea can lose that: a client
   * moves and renews with one of two servers that each serve alone, and once they meet, the other's
   * lease replaces the renewed one.
   *
   * @param remotes remote-IDs by DUID
   */
  void addGrants(Map<String, Set<String>> remotes) {
    grantedAt.putAll(remotes);
  }

  /** The remote-IDs of the last grant to a lease's client; Kea's if none is known. */
  Set<String> grantedAt(Lease lease) {
    return grantedAt.getOrDefault(lease.client(), lease.remotes());
  }

  /** A server's clock was so many seconds ahead from one instant to another, by the true clock. */
  void passOverClock(long seconds, long from, long to) {
    leases.replaceAll(
        (key, lease) ->
            lease.cltt() >= from && lease.cltt() <= to + seconds
                ? lease.grantedAhead(seconds)
                : lease);
  }

  private static Lease newer(Lease one, Lease other) {
    if (one.cltt() == other.cltt() && !one.equals(other)) {
      return one.disputed(); // by two servers that did not hear each other
    }
    return other.cltt() > one.cltt() ? other : one;
  }

  private void end(String key, long cltt) {
    leases.computeIfPresent(
        key,
        (same, lease) ->
            cltt > lease.cltt() ? null : cltt == lease.cltt() ? lease.disputed() : lease);
  }

  private static String key(JsonNode lease) {
    boolean isPrefix = lease.get("type").asText().equals("IA_PD");
    return (isPrefix ? "prefix/" : "address/")
        + HEX.formatHex(Hop.address(lease.get("ip-address").asText()))
        + "/"
        + (isPrefix ? lease.get("prefix-len").asInt() : 128);
  }

  private static Lease lease(JsonNode lease) {
    long cltt = lease.get("cltt").asLong();
    Set<String> relays = new HashSet<>();
    Set<String> remotes = new HashSet<>();
    JsonNode context = lease.path("user-context").path("ISC");
    // The first name is that of Kea before 2.3.2.
    for (JsonNode hop : context.path(context.has("relays") ? "relays" : "relay-info")) {
      byte[] options = HEX.parseHex(hop.get("options").asText().substring(2));
      for (WireOption option : WireOption.parse(options, 0, options.length)) {
        if (option.code() == Message.RELAY_ID) {
          relays.add(HEX.formatHex(option.data()));
        } else if (option.code() == Message.REMOTE_ID) {
          remotes.add(HEX.formatHex(option.data()));
        }
      }
    }
    return new Lease(
        KeaConfig.link(lease.get("subnet-id").asLong()),
        lease.get("duid").asText().replace(":", ""),
        cltt,
        until(cltt, lease.get("preferred-lft").asLong()),
        until(cltt, lease.get("valid-lft").asLong()),
        relays,
        remotes,
        false,
        0);
  }

  private static long until(long cltt, long lifetime) {
    return lifetime == INFINITE ? INFINITE : cltt + lifetime;
  }

  /** Whether a server is down, which may have had a newer word that nobody else was told. */
  boolean isPartial() {
    return isPartial;
  }

  /** When it was asked, in seconds since 1970. */
  long at() {
    return at;
  }

  /** By {@code KIND/ADDRESS-HEX/LENGTH}; some may have run out since Kea last looked. */
  Map<String, Lease> leases() {
    return leases;
  }

  // Of two exchanges of one second through different ports Kea does not say which was the last.
  private static Lease later(Lease one, Lease other) {
    if (one.cltt() == other.cltt()) {
      boolean isSameWay =
          one.relays().equals(other.relays()) && one.remotes().equals(other.remotes());
      return isSameWay ? one : one.disputed();
    }
    return other.cltt() > one.cltt() ? other : one;
  }

  /** The lease of each client on each link that was told of last: what stands for its binding. */
  Map<String, Lease> newest() {
    Map<String, Lease> newest = new HashMap<>();
    for (Lease lease : leases.values()) {
      newest.merge(lease.binding(), lease, Truth::later);
    }
    return newest;
  }
}

package bindery.deploy.kea.pair;

import bindery.deploy.testbed.kea.KeaHostNamespaces;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;

/** Lists the Kea HA modes under test, with the servers and normal states of each. */
enum KeaHaMode {
  /** The first server serves, and the second takes over if it fails. */
  HOT_STANDBY("hot-standby", 2),

  /** Each server serves half of the clients, or all of them if the other fails. */
  LOAD_BALANCING("load-balancing", 2),

  /** The first server serves, and the second only stores its lease updates. */
  PASSIVE_BACKUP("passive-backup", 2),

  /**
   * The second server is the standby of the first and of a third, which serves the campus. It holds
   * the leases of both relationships.
   */
  HUB_AND_SPOKE("hub-and-spoke", 3),

  /**
   * Three servers share a lease database and are not each other's peers. Each uses the HA hook only
   * to send its updates to its own connector.
   */
  INDEPENDENT("independent", 3);

  // The number of the campus relay. Each relay has every fourth client.
  private static final int CAMPUS_RELAY = 2;

  private final String name;
  private final int serverCount;

  KeaHaMode(String name, int serverCount) {
    this.name = name;
    this.serverCount = serverCount;
  }

  /** Returns the mode with this name, such as {@code hot-standby}. */
  static KeaHaMode of(String name) {
    for (KeaHaMode mode : values()) {
      if (mode.name.equals(name)) {
        return mode;
      }
    }
    throw new IllegalArgumentException("\"" + name + "\" (expected for example hot-standby)");
  }

  int serverCount() {
    return serverCount;
  }

  /**
   * Returns how many servers, counted from the first, are authoritative for leases. The others only
   * hold copies.
   */
  int authoritativeCount() {
    return this == PASSIVE_BACKUP ? 1 : serverCount;
  }

  /**
   * Returns the normal HA state of each server. A hub has one state per relationship, joined by
   * "+".
   */
  List<String> normalStates() {
    return switch (this) {
      case HOT_STANDBY, LOAD_BALANCING -> List.of(name, name);
      case PASSIVE_BACKUP -> List.of(name, "backup");
      case INDEPENDENT -> Collections.nCopies(serverCount, PASSIVE_BACKUP.name);
      case HUB_AND_SPOKE ->
          List.of(HOT_STANDBY.name, HOT_STANDBY.name + "+" + HOT_STANDBY.name, HOT_STANDBY.name);
    };
  }

  /** Returns the addresses of the servers that a relay forwards to. */
  List<String> serversForRelay(int relay) {
    int first = serverCount > 2 && relay == CAMPUS_RELAY ? 2 : 1;
    return IntStream.of(first, first + 1).mapToObj(KeaHostNamespaces::ipv6Address).toList();
  }

  /**
   * Returns the other servers of the same source, which the connector on this host also queries.
   */
  List<Integer> otherServers(int host) {
    return IntStream.rangeClosed(1, authoritativeCount())
        .filter(other -> other != host && this != INDEPENDENT)
        .boxed()
        .toList();
  }

  @Override
  public String toString() {
    return name;
  }
}

package bindery.simulator.kea;

import java.util.List;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Models a hot-standby pair, with {@code max-unacked-clients} 0. The primary serves, and updates
 * the standby. If one server stops, nobody serves for a minute, and then the other one serves
 * alone. A server that starts takes its partner's newer leases. During a partition, both serve
 * alone after that minute.
 */
public final class KeaPair {
  private static final int RESPONSE_DELAY_SECONDS_MAX = 60;
  private static final int HEARTBEAT_SECONDS = 10;

  private final Member primary;
  private final Member standby;
  private final LongSupplier seconds;
  private boolean isPartitioned;

  private enum State {
    WAITING,
    HOT_STANDBY,
    PARTNER_DOWN
  }

  private static final class Member {
    final KeaModel kea;
    State state = State.WAITING;
    int configLoads;
    long contactSeconds;
    long unsentUpdates;

    Member(KeaModel kea) {
      this.kea = kea;
    }

    boolean isIn(State expected) {
      return kea.isRunning() && configLoads == kea.configLoads() && state == expected;
    }
  }

  /** Connects two servers. {@code seconds} is a monotonic clock. */
  public KeaPair(KeaModel primary, KeaModel standby, LongSupplier seconds) {
    this.primary = new Member(primary);
    this.standby = new Member(standby);
    this.seconds = seconds;
    primary.connectPartner(update -> send(update, this.primary));
    standby.connectPartner(update -> send(update, this.standby));
  }

  private Member memberOf(KeaModel kea) {
    return kea.equals(primary.kea) ? primary : standby;
  }

  private Member partnerOf(Member member) {
    return member.equals(primary) ? standby : primary;
  }

  private void send(HaUpdate update, Member sender) {
    if (sender.isIn(State.HOT_STANDBY) && reachesPartner(sender)) {
      partnerOf(sender).kea.apply(update);
    } else {
      sender.unsentUpdates++;
    }
  }

  private boolean reachesPartner(Member member) {
    return !isPartitioned && partnerOf(member).kea.isRunning();
  }

  public boolean isPartitioned() {
    return isPartitioned;
  }

  public void partition() {
    isPartitioned = true;
  }

  /** Ends a partition. Only one server then takes its partner's newer leases. */
  public void reconnect(KeaModel synchronizing) {
    isPartitioned = false;
    Member member = memberOf(synchronizing);
    if (member.state == State.PARTNER_DOWN) {
      member.state = State.WAITING;
    }
  }

  /** Lets the servers notice which of them are running, and change their states. */
  public void exchangeHeartbeats() {
    long now = seconds.getAsLong();
    for (Member member : List.of(primary, standby)) {
      if (member.configLoads != member.kea.configLoads()) {
        member.configLoads = member.kea.configLoads();
        member.state = State.WAITING;
        member.contactSeconds = now;
        member.unsentUpdates = 0;
      }
      KeaModel partner = partnerOf(member).kea;
      if (member.kea.isRunning() && reachesPartner(member)) {
        if (member.state == State.WAITING) {
          member.kea.synchronizeFrom(partner);
        }
        member.state = State.HOT_STANDBY;
        member.contactSeconds = now;
      } else if (now - member.contactSeconds >= RESPONSE_DELAY_SECONDS_MAX) {
        member.state = State.PARTNER_DOWN;
      }
    }
  }

  /** Returns the servers that answer clients. Only a partition makes them two. */
  public List<KeaModel> activeServers() {
    if (!isPartitioned && primary.isIn(State.HOT_STANDBY) && standby.isIn(State.HOT_STANDBY)) {
      return List.of(primary.kea);
    }
    return Stream.of(primary, standby)
        .filter(it -> it.isIn(State.PARTNER_DOWN))
        .map(it -> it.kea)
        .toList();
  }

  /** Returns a running server's HA state, as {@code status-get} names it. */
  String stateOf(KeaModel kea) {
    Member member = memberOf(kea);
    if (member.isIn(State.HOT_STANDBY)) {
      return "hot-standby";
    }
    return member.isIn(State.PARTNER_DOWN) ? "partner-down" : "waiting";
  }

  boolean isPartnerSilent(KeaModel kea) {
    Member member = memberOf(kea);
    return !reachesPartner(member)
        && seconds.getAsLong() - member.contactSeconds > HEARTBEAT_SECONDS;
  }

  long unsentUpdates(KeaModel kea) {
    return memberOf(kea).unsentUpdates;
  }
}

package bindery.simulator.kea;

import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Models a hot-standby pair, with {@code max-unacked-clients} 0. The primary serves, and updates
 * the standby. If one server stops, nobody serves for a minute, and then the other one serves
 * alone. A server that starts takes its partner's newer leases. The two are never partitioned.
 */
public final class KeaPair {
  private static final int RESPONSE_DELAY_SECONDS_MAX = 60;
  private static final int HEARTBEAT_SECONDS = 10;

  private final Member primary;
  private final Member standby;
  private final LongSupplier seconds;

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
    primary.onUpdate(update -> send(update, this.primary));
    standby.onUpdate(update -> send(update, this.standby));
  }

  private Member memberOf(KeaModel kea) {
    return kea.equals(primary.kea) ? primary : standby;
  }

  private Member partnerOf(Member member) {
    return member.equals(primary) ? standby : primary;
  }

  private void send(HaUpdate update, Member sender) {
    if (sender.isIn(State.HOT_STANDBY)) {
      partnerOf(sender).kea.apply(update);
    } else {
      sender.unsentUpdates++;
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
      if (member.kea.isRunning() && partner.isRunning()) {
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

  /** Returns the server that answers clients; empty if none does. */
  public Optional<KeaModel> activeServer() {
    if (primary.isIn(State.PARTNER_DOWN)
        || (primary.isIn(State.HOT_STANDBY) && standby.isIn(State.HOT_STANDBY))) {
      return Optional.of(primary.kea);
    }
    return standby.isIn(State.PARTNER_DOWN) ? Optional.of(standby.kea) : Optional.empty();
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
    return !partnerOf(member).kea.isRunning()
        && seconds.getAsLong() - member.contactSeconds > HEARTBEAT_SECONDS;
  }

  long unsentUpdates(KeaModel kea) {
    return memberOf(kea).unsentUpdates;
  }
}

package bindery.store.apply;

import static bindery.store.apply.LogEntryArbitraries.CLIENTS;
import static bindery.store.apply.LogEntryArbitraries.LINKS;
import static bindery.store.apply.LogEntryArbitraries.RELAYS;
import static bindery.store.apply.LogEntryArbitraries.REMOTES;

import bindery.log.v1.Conflict;
import bindery.log.v1.Exchange;
import bindery.log.v1.Lease;
import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import bindery.model.LeaseKey;
import bindery.store.StoreSamples;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Generates the exchanges of one log: new ones, repetitions of earlier ones, and corrections of the
 * conflicts that the store has reported. Times are by the server's clock, in seconds since 1970.
 */
final class ExchangeGenerator {
  /** Includes prefixes that share their address, and one that is only nested. */
  static final List<LeaseKey> LEASES =
      Stream.concat(
              LogEntryArbitraries.LEASES.stream(),
              Stream.of(StoreSamples.prefix("2001:db8:f000:10::/60")))
          .toList();

  static final List<String> LINK_ADDRESSES = List.of("2001:db8:1::ff", "2001:db8:2::ff", "fe80::1");

  private static final int RECENT = 12;
  private static final int INFINITE = -1;

  private final Dice dice;
  private final List<Exchange> earlier = new ArrayList<>();
  private final List<Conflict> conflicts = new ArrayList<>();

  ExchangeGenerator(Dice dice) {
    this.dice = dice;
  }

  static LeaseKey keyOf(Lease lease) {
    return new LeaseKey(
        LeaseKey.Kind.of(lease.getKind()),
        new Ipv6Prefix(Ipv6Address.of(lease.getAddress().toByteArray()), lease.getPrefixLength()));
  }

  void onConflict(Conflict conflict) {
    conflicts.add(conflict);
  }

  Exchange next(long now, boolean isResync) {
    Exchange.Builder exchange;
    if (!conflicts.isEmpty() && dice.oneIn(2)) {
      exchange = correction(conflicts.remove(conflicts.size() - 1), now);
    } else if (!earlier.isEmpty() && dice.oneIn(2)) {
      exchange = repetition(now, isResync);
    } else {
      exchange = fresh(now);
    }
    earlier.add(exchange.build());
    return exchange
        .setCopy(dice.oneIn(isResync ? 2 : 10))
        .setCurrent(dice.oneIn(3))
        .setReportConflicts(dice.oneIn(2))
        .build();
  }

  private Exchange.Builder fresh(long now) {
    long cltt = now + dice.pick(0, 0, 0, 0, 0, 0, -1, -3, -20, -200, 2, 40);
    ExchangeBuilder builder = ExchangeBuilder.of(dice.pick(CLIENTS), cltt - ApplyFixture.START);
    List<LeaseKey> unused = new ArrayList<>(LEASES);
    for (int count = dice.pick(0, 1, 1, 1, 1, 2, 2, 3); count > 0; count--) {
      int valid = dice.pick(4, 60, 1_800, 1_800, 1_000_000, INFINITE);
      builder.put(
          unused.remove(dice.below(unused.size())), valid == INFINITE ? valid : valid / 2, valid);
    }
    addLocation(builder);
    Exchange.Builder exchange =
        builder.options("o" + dice.below(2)).build().toBuilder()
            .setRelaysUnknown(dice.oneIn(2))
            .setOneLeasePerAddress(dice.oneIn(2))
            .setHardwareAddress(
                ByteString.copyFromUtf8(dice.pick(List.of("", "", "mac-01", "mac-02"))))
            .setSpace(dice.oneIn(100) ? 1 : 0);
    for (Lease.Builder lease : exchange.getLeasesBuilderList()) {
      lease
          .setIaid(dice.pick(1, 1, 2))
          .setPoolId(dice.below(2))
          .setRegistered(dice.oneIn(10))
          .setHostname(dice.oneIn(5) ? "cpe" : "")
          .setOptions(dice.oneIn(8) ? ExchangeBuilder.option("x") : ByteString.EMPTY)
          .setGranted(cltt + (dice.oneIn(10) ? dice.pick(-30, -30, 30) : 0));
      chooseOperation(lease, now);
      if (exchange.getLeasesCount() == 1 && lease.getEndReason() == Lease.EndReason.DECLINED) {
        exchange.clearClient();
      }
    }
    return exchange;
  }

  private void addLocation(ExchangeBuilder exchange) {
    if (dice.oneIn(10)) {
      exchange.link(dice.pick(LINKS));
    }
    if (dice.oneIn(2)) {
      exchange.subnet(1 + dice.below(LINKS.size()));
    }
    if (dice.oneIn(3)) {
      return;
    }
    int line = dice.pick(0, 0, 0, 1, 2);
    exchange
        .line("port" + line, dice.oneIn(6) ? "fe80::b" : "fe80::a")
        .linkAddress(LINK_ADDRESSES.get(dice.pick(0, 0, line)));
    RELAYS.subList(line, RELAYS.size()).forEach(exchange::relay);
    REMOTES.subList(dice.oneIn(8) ? 0 : line, line + 1).forEach(exchange::remote);
  }

  private void chooseOperation(Lease.Builder lease, long now) {
    lease.clearEndReason().clearEndReasonAssumed().clearEndedAt();
    if (dice.oneIn(4)) {
      lease
          .setOperation(Lease.Operation.END)
          .setEndReasonValue(dice.below(4))
          .setEndReasonAssumed(dice.oneIn(2))
          .setEndedAt(dice.oneIn(2) ? 0 : now - dice.pick(0, 0, 2, 100));
    } else {
      lease.setOperation(dice.oneIn(7) ? Lease.Operation.SEEN : Lease.Operation.PUT);
    }
  }

  /** Returns a recent exchange as it was, or as a renewal, an end or a move of its leases. */
  private Exchange.Builder repetition(long now, boolean isResync) {
    Exchange original =
        dice.pick(earlier.subList(Math.max(0, earlier.size() - RECENT), earlier.size()));
    Exchange.Builder exchange = original.toBuilder();
    if (dice.oneIn(isResync ? 2 : 6)) {
      return exchange;
    }
    if (dice.oneIn(3)) {
      exchange =
          fresh(now)
              .setClient(original.getClient())
              .clearLeases()
              .addAllLeases(original.getLeasesList());
    }
    exchange.setCltt(dice.oneIn(3) ? original.getCltt() : now);
    for (Lease.Builder lease : exchange.getLeasesBuilderList()) {
      chooseOperation(lease.clearExpectedVersion().setGranted(exchange.getCltt()), now);
    }
    return exchange;
  }

  private Exchange.Builder correction(Conflict conflict, long now) {
    Exchange.Builder exchange = fresh(now - dice.pick(0, 50)).clearLeases();
    chooseOperation(
        exchange
            .addLeasesBuilder()
            .setKind(conflict.getKind())
            .setAddress(conflict.getAddress())
            .setPrefixLength(conflict.getPrefixLength())
            .setExpectedVersion(conflict.getVersion())
            .setIaid(1)
            .setGranted(exchange.getCltt())
            .setPreferred(900)
            .setValid(1_800),
        now);
    return conflict.getClient().isEmpty() || dice.oneIn(2)
        ? exchange
        : exchange.setClient(conflict.getClient());
  }
}

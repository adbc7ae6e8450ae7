package bindery.query;

import static bindery.query.QueryStoreFixture.hex;

import bindery.log.v1.BeginSync;
import bindery.log.v1.EndSync;
import bindery.log.v1.Exchange;
import bindery.log.v1.Item;
import bindery.log.v1.Lease;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/**
 * Applies random changes to a small network, so that leases often move between clients, links,
 * relays and remote-IDs. Some prefixes contain others, and some updates are late or expire soon.
 */
final class RandomChangeGenerator {
  static final List<String> RELAYS = List.of("0003000102005e1000aa", "0003000102005e1000bb");
  static final List<String> REMOTES = List.of("000000096d6f64656d31", "000000096d6f64656d32");
  private static final List<String> LEASES =
      List.of(
          "3fff:0:1::/48",
          "3fff:0:1:100::/56",
          "3fff:0:1:100::1",
          "3fff:0:2::/48",
          "3fff:0:3::/48",
          "2001:db8:1::10",
          "2001:db8:1:0:8000::10",
          "2001:db8:2::10");
  // Option 39 with 33,000 bytes: a page then holds only one binding with live leases.
  private static final ByteString LARGE_OPTION = hex("002780e8" + "00".repeat(33_000));
  private static final int CLIENTS = 4;

  private final QueryStoreFixture store;
  private final Random random;
  private final boolean isLarge;
  private long now = QueryStoreFixture.NOW;
  private boolean hasLinkTwo = true;

  RandomChangeGenerator(QueryStoreFixture store, Random random, boolean isLarge) {
    this.store = store;
    this.random = random;
    this.isLarge = isLarge;
    store.link("one", List.of("2001:db8:1::/64"), List.of("3fff::/32"));
    store.link("two", List.of("2001:db8:2::/64"), List.of());
  }

  /** Returns cluster time, in seconds since 1970. */
  long now() {
    return now;
  }

  void advance(long seconds) {
    now += seconds;
    store.at(now).tick();
  }

  void step() {
    now += random.nextInt(3);
    store.at(now);
    int choice = random.nextInt(100);
    if (choice < 4) {
      changeLink();
    } else if (choice < 6) {
      resync();
    } else if (choice < 7) {
      store.removeSource();
    } else if (choice < 10) {
      advance(100);
    } else {
      store.send(exchanges());
    }
    store.finishJobs();
  }

  private void changeLink() {
    if (random.nextBoolean()) {
      store.link("one", List.of(pick(List.of("2001:db8:1::/64", "2001:db8:1::/65"))), List.of());
    } else if (hasLinkTwo && random.nextInt(3) == 0) {
      store.deleteLink("two");
      hasLinkTwo = false;
    } else { // the /32 also contains the link-address of link one
      store.link("two", List.of(pick(List.of("2001:db8:2::/64", "2001:db8::/32"))), List.of());
      hasLinkTwo = true;
    }
  }

  private void resync() {
    store.send(List.of(Item.newBuilder().setBeginSync(BeginSync.getDefaultInstance()).build()));
    store.send(exchanges());
    store.send(List.of(Item.newBuilder().setEndSync(EndSync.getDefaultInstance()).build()));
  }

  private List<Item> exchanges() {
    List<Item> items = new ArrayList<>();
    for (int count = 1 + random.nextInt(3); count > 0; count--) {
      items.add(Item.newBuilder().setExchange(exchange()).build());
    }
    return items;
  }

  private Exchange.Builder exchange() {
    long cltt = now - (random.nextInt(8) == 0 ? random.nextInt(120) : 0);
    Exchange.Builder exchange =
        QueryStoreFixture.exchange(1 + random.nextInt(CLIENTS), "").setCltt(cltt);
    exchange.setRelaysUnknown(random.nextBoolean());
    if (random.nextInt(8) > 0) {
      String link = pick(List.of("000100000000", "000100008000", "000200000000", "000200000000"));
      String relay = pick(RELAYS);
      exchange
          .setLinkAddress(hex("20010db8" + link + "000000000001"))
          .setRelayed(true)
          .setRelayData(
              hex(
                  relay
                      + "00".repeat(6)
                      + "0c00"
                      + "00".repeat(31)
                      + pick(List.of("00", "00", "01"))))
          .addRelayIds(hex(relay))
          .addRemoteIds(hex(pick(REMOTES)));
    }
    if (isLarge) {
      exchange.setOptions(LARGE_OPTION);
    }
    List<String> leases = new ArrayList<>(LEASES);
    Collections.shuffle(leases, random);
    for (String lease : leases.subList(0, random.nextInt(4))) {
      exchange.addLeases(lease(lease).setGranted(cltt));
    }
    return exchange;
  }

  private Lease.Builder lease(String text) {
    int valid = pick(List.of(1, 30, 100_000, 100_000, 100_000));
    Lease lease =
        text.contains("/")
            ? QueryStoreFixture.delegated(text, valid, valid)
            : QueryStoreFixture.address(text, valid, valid);
    return lease.toBuilder()
        .setEndReason(pick(List.of(Lease.EndReason.RELEASED, Lease.EndReason.DECLINED)))
        .setOperation(random.nextInt(3) == 0 ? Lease.Operation.END : Lease.Operation.PUT);
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}

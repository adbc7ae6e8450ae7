package bindery.store.apply;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.Apply;
import bindery.log.v1.Command;
import bindery.log.v1.Item;
import bindery.log.v1.ItemResult;
import bindery.log.v1.Refusal;
import bindery.log.v1.Result;
import bindery.model.Duid;
import bindery.model.LeaseKey;
import bindery.store.StoreSamples;
import bindery.store.StoreView;
import bindery.store.apply.job.JobLimits;
import bindery.store.model.EntryLimits;
import bindery.store.row.BindingRecord;
import bindery.v1.RejectReason;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the size and count limits on log entries. */
class EntryLimitRulesTest {
  private static final Duid ALICE = StoreSamples.client(1);
  private static final Duid BOB = StoreSamples.client(2);
  private static final long HOUR = 3_600;
  private static final long DAY = 24 * HOUR;

  // 2,000 bytes per binding, two such bindings per exchange, three feeders.
  private static final LogEntryApplier SMALL_LIMITS =
      new LogEntryApplier(JobLimits.STANDARD, new EntryLimits(1, 2_000, 4_000, 1_500, 3, 3, 18));
  // Version 0.1 enforced no limits, so a store can have rows that exceed them.
  private static final LogEntryApplier STANDARD_LIMITS =
      new LogEntryApplier(JobLimits.STANDARD, EntryLimits.STANDARD);

  private final ApplyFixture store;

  EntryLimitRulesTest(@TempDir Path temp) {
    store = new ApplyFixture(temp, SMALL_LIMITS);
  }

  @AfterEach
  void verify() {
    assertThat(store.verify().errors()).isEmpty();
    store.close();
  }

  private static LeaseKey address(int number) {
    return StoreSamples.address("2001:db8::" + number);
  }

  private static ExchangeBuilder ids(long clt, int relays) {
    ExchangeBuilder exchange = ExchangeBuilder.of(ALICE, clt).relayed("r").put(address(1));
    for (int i = 0; i < relays; i++) {
      exchange.relay(StoreSamples.client(100 + i));
    }
    return exchange;
  }

  private static void assertRejected(ItemResult result, RejectReason reason, String message) {
    assertThat(result.getOutcome()).isEqualTo(ItemResult.Outcome.REJECTED);
    assertThat(result.getReason()).isEqualTo(reason.getNumber());
    assertThat(result.getMessage()).contains(message);
  }

  @Test
  void searchForOlderLeases_loadsOnlyTheBindingsThatFit() {
    ApplyFixture.Feed feed = store.feed("kea", "a");
    for (int line = 1; line <= 8; line++) {
      assertThat(feed.send(onLine(line, 10)).getMessage()).isEmpty();
    }
    Item.Builder newest = onLine(9, 20).copy().item().toBuilder();
    newest.getExchangeBuilder().setReportConflicts(true);

    ItemResult result = feed.send(newest.build());

    assertThat(result.getOutcome()).isEqualTo(ItemResult.Outcome.ACCEPTED);
    assertThat(result.getConflictsCount()).isBetween(1, 4);
  }

  private static ExchangeBuilder onLine(int line, long clt) {
    return ExchangeBuilder.of(ALICE, clt).line("port" + line, "fe80::" + line).put(address(line));
  }

  @Test
  void exchange_moreRelayIdsThanRelays_isRejected() {
    store.restartWith(STANDARD_LIMITS);
    ApplyFixture.Feed feed = store.feed("kea", "a");
    assertThat(feed.send(ids(10, 2))).isEqualTo(ItemResult.getDefaultInstance());
    store.restartWith(SMALL_LIMITS);

    assertRejected(
        feed.send(ids(11, 2)), RejectReason.BAD_RELAY_ID, "2 relay-IDs (expected at most 1)");
    assertThat(feed.send(ids(12, 1))).isEqualTo(ItemResult.getDefaultInstance());
    assertThat(store.binding(0, ALICE).orElseThrow().relayIds()).hasSize(1);
  }

  @Test
  void exchange_thatMakesABindingTooLarge_isRejectedAndChangesNothing() {
    ApplyFixture.Feed feed = store.feed("kea", "a");
    assertThat(feed.send(ids(10, 1))).isEqualTo(ItemResult.getDefaultInstance());
    BindingRecord before = store.binding(0, ALICE).orElseThrow();

    assertRejected(
        feed.send(ids(11, 1).put(address(2))),
        RejectReason.TOO_LARGE,
        "bytes in the store, including one copy per relay-ID (expected at most 2000");

    assertThat(store.binding(0, ALICE).orElseThrow().leases()).isEqualTo(before.leases());
    assertThat(feed.send(ids(12, 1))).as("a renewal").isEqualTo(ItemResult.getDefaultInstance());
    assertThat(feed.send(ExchangeBuilder.of(ALICE, 13).end(address(1))))
        .isEqualTo(ItemResult.getDefaultInstance());
  }

  @Test
  void exchange_thatTakesLeasesOfManyClients_isRejectedWhereTheirBindingsAreTooLarge() {
    ApplyFixture.Feed feed = store.feed("kea", "a");
    for (int i = 1; i <= 6; i++) {
      feed.send(ExchangeBuilder.of(StoreSamples.client(i), 10).put(address(i)));
    }
    ExchangeBuilder six = ExchangeBuilder.of(BOB, 20);
    ExchangeBuilder two = ExchangeBuilder.of(BOB, 20).end(address(1)).end(address(2));
    for (int i = 1; i <= 6; i++) {
      six.end(address(i));
    }

    assertRejected(
        feed.send(six),
        RejectReason.TOO_LARGE,
        "the exchange touches too much data: the bindings that hold its leases use");
    assertThat(feed.send(two).getOutcome()).isEqualTo(ItemResult.Outcome.STALE);
    assertThat(store.holder("2001:db8::1")).hasValue(ALICE);
  }

  @Test
  void exchange_thatEndsOrRenewsInOversizedBinding_isAccepted() {
    store.restartWith(STANDARD_LIMITS);
    ApplyFixture.Feed feed = store.feed("kea", "a");
    ExchangeBuilder large = ids(10, 5);
    for (int i = 2; i <= 9; i++) {
      large.put(address(i));
    }
    feed.send(large);
    store.restartWith(SMALL_LIMITS);

    assertThat(feed.send(ExchangeBuilder.of(ALICE, 11).put(address(1)).put(address(2))))
        .as("a renewal of two leases")
        .isEqualTo(ItemResult.getDefaultInstance());
    ExchangeBuilder release =
        ExchangeBuilder.of(ALICE, 12).relayed("longer than before").end(address(1));
    assertThat(feed.send(release)).isEqualTo(ItemResult.getDefaultInstance());
    assertThat(store.feed("isc", "a").send(ExchangeBuilder.of(BOB, 13).put(address(2))))
        .as("another client's put")
        .isEqualTo(ItemResult.getDefaultInstance());

    BindingRecord left = store.binding(0, ALICE).orElseThrow();
    assertThat(left.leases()).hasSize(7);
    assertThat(left.cltt()).isEqualTo(ApplyFixture.storeTime(12));
  }

  @Test
  void entry_largerThanOneWrite_isAppliedCompletely() {
    ApplyFixture.Feed feed = store.feed("kea", "a");
    bindery.log.v1.Item[] items = new bindery.log.v1.Item[20];
    for (int i = 0; i < items.length; i++) {
      items[i] = ExchangeBuilder.of(StoreSamples.client(i), 10).put(address(i + 1)).item();
    }

    Result result =
        store.apply(
            Command.newBuilder()
                .setApply(
                    Apply.newBuilder().addGroups(feed.group(1, items)).addGroups(feed.group(21))));

    assertThat(result.getApply().getGroupsList())
        .allSatisfy(
            group -> {
              assertThat(group.getLastSequence()).isEqualTo(20);
              assertThat(group.getItemsCount()).isZero();
            });
    assertThat(store.holder("2001:db8::20")).hasValue(StoreSamples.client(19));
  }

  @Test
  void open_overSourceLimit_isRefusedUntilOneIsRemoved() {
    for (String source : List.of("kea1", "kea2", "kea3")) {
      assertThat(store.open(source, "a", 1).hasRefusal()).isFalse();
    }

    Refusal refusal = store.open("kea4", "a", 1).getRefusal();

    assertThat(refusal.getCode()).isEqualTo(Refusal.Code.TOO_MANY_ROWS);
    assertThat(refusal.getMessage())
        .startsWith("cannot add a source: the cluster has reached the limit of 3 sources;");
    assertThat(store.open("kea1", "b", 1).hasRefusal()).isFalse();
    store.apply(
        Command.newBuilder()
            .setRemoveSource(bindery.log.v1.RemoveSource.newBuilder().setSource("kea2")));
    assertThat(store.open("kea4", "a", 1).hasRefusal()).isFalse();
  }

  @Test
  void open_overFeederLimit_evictsLongestSilentFeeder() {
    for (String feeder : List.of("a", "b", "c")) {
      store.open("kea", feeder, 1);
    }
    assertThat(store.open("kea", "d", 1).getRefusal().getMessage())
        .startsWith(
            "cannot add a feeder: source kea has reached the limit of 3 feeders"
                + " active in the last hour");

    store.setNow(ApplyFixture.NOW + HOUR - 1);
    store.open("kea", "a", 1);
    store.setNow(ApplyFixture.NOW + HOUR);
    assertThat(store.open("kea", "d", 1).hasRefusal()).isFalse();

    assertThat(feeders()).containsExactlyInAnyOrder("a", "c", "d");
  }

  @Test
  void open_moreFeedersThanTheLimit_succeedsAfterHourOfSilence() {
    store.restartWith(STANDARD_LIMITS);
    for (String feeder : List.of("a", "b", "c", "d")) {
      store.open("kea", feeder, 1);
    }
    store.restartWith(SMALL_LIMITS);
    forgetWhenFeedersWereSeen();
    assertThat(store.open("kea", "e", 1).hasRefusal()).isTrue();
    store.setNow(ApplyFixture.NOW + HOUR);

    assertThat(store.open("kea", "e", 1).hasRefusal()).isFalse();

    assertThat(feeders()).hasSize(3).contains("e");
  }

  @Test
  void open_newFeeder_evictsThoseSilentFor90Days() {
    store.open("kea", "old", 1);
    forgetWhenFeedersWereSeen();
    store.open("kea", "a", 1); // the old feeder's silence counts from here
    store.setNow(ApplyFixture.NOW + 90 * DAY - 1);
    store.open("kea", "a", 1);
    store.open("kea", "b", 1);
    assertThat(feeders()).containsExactly("old", "a", "b");

    store.setNow(ApplyFixture.NOW + 90 * DAY);
    store.open("kea", "c", 1);

    assertThat(feeders()).containsExactly("a", "b", "c");
  }

  // Version 0.1 did not record it.
  private void forgetWhenFeedersWereSeen() {
    store.editSource(
        "kea",
        source -> source.getFeedersBuilderList().forEach(feeder -> feeder.clearLastItemMillis()));
  }

  private List<String> feeders() {
    try (StoreView view = store.view()) {
      return view.sources().get(0).getFeedersList().stream()
          .map(bindery.log.v1.Feeder::getName)
          .toList();
    }
  }

  @Test
  void putLink_validatedAgainstOutdatedLinks_isRefused() {
    long validatedAt = store.putLink(ApplyFixture.link("edge-1", "2001:db8:1::/64")).getRevision();
    store.putLink(ApplyFixture.link("edge-2", "2001:db8:2::/64"));
    bindery.log.v1.PutLink.Builder put =
        bindery.log.v1.PutLink.newBuilder()
            .setLink(ApplyFixture.link("edge-3", "2001:db8:1::/80"))
            .setExpectedLinksChanged(validatedAt);

    Refusal refusal = store.apply(Command.newBuilder().setPutLink(put)).getRefusal();

    assertThat(refusal.getCode()).isEqualTo(Refusal.Code.VERSION_MISMATCH);
    assertThat(refusal.getMessage()).contains("another link was changed at the same time");
    try (StoreView view = store.view()) {
      put.setExpectedLinksChanged(view.linksChanged());
    }
    assertThat(store.apply(Command.newBuilder().setPutLink(put)).hasRefusal()).isFalse();
  }

  @Test
  void putLink_overThePartLimit_isRefused() {
    for (int i = 1; i <= 18; i++) {
      assertThat(store.addLink("edge-" + i, "2001:db8:" + i + "::/64")).isPositive();
    }
    Refusal refusal = store.putLink(ApplyFixture.link("last", "2001:db8:ff::/64")).getRefusal();

    assertThat(refusal.getCode()).isEqualTo(Refusal.Code.TOO_MANY_ROWS);
    assertThat(refusal.getMessage()).contains("would have 19 ", "at most 18");
    assertThat(store.putLink(ApplyFixture.link("edge-1", "2001:db8:ff::/64")).hasRefusal())
        .isFalse();
  }
}

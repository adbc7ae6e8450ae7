package bindery.store.history;

import static bindery.store.apply.ApplyFixture.BEGIN_SYNC;
import static bindery.store.apply.ApplyFixture.END_SYNC;
import static bindery.store.apply.ApplyFixture.NOW;
import static bindery.store.apply.ApplyFixture.START;
import static bindery.store.apply.ApplyFixture.storeTime;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.Alive;
import bindery.log.v1.Barrier;
import bindery.log.v1.BeginSync;
import bindery.log.v1.Command;
import bindery.log.v1.Coverage;
import bindery.log.v1.Item;
import bindery.model.Duid;
import bindery.model.Ipv6Prefix;
import bindery.model.LeaseKey;
import bindery.store.StoreSamples;
import bindery.store.StoreView;
import bindery.store.apply.ApplyFixture;
import bindery.store.apply.ExchangeBuilder;
import bindery.store.rocks.PinnedSnapshot;
import bindery.store.rocks.RowIterator;
import bindery.store.row.ColumnFamily;
import bindery.store.row.SearchIndexKeys;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;

/** Feeds a store and formats its timelines. Times count from {@code NOW}. */
abstract class TimelineTestBase {
  static final LeaseKey P = StoreSamples.prefix("3fff:0:100::/56");
  static final String IN_P = "3fff:0:100:7::1/128";
  static final Duid X = StoreSamples.client(1);
  static final Duid Y = StoreSamples.client(2);
  static final long DAY = 86_400;
  static final Item BEGIN_REPLAY =
      Item.newBuilder().setBeginSync(BeginSync.newBuilder().setReplaysJournal(true)).build();

  final ApplyFixture cluster;

  TimelineTestBase(Path directory) {
    this(new ApplyFixture(directory));
  }

  TimelineTestBase(ApplyFixture cluster) {
    this.cluster = cluster;
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  /** Bootstraps a cluster whose source is fed and covered from time 0. */
  ApplyFixture.Feed start() {
    ApplyFixture.Feed kea = cluster.feed("kea", "one");
    resync(kea, 0);
    confirm(kea, 0, 0);
    return kea;
  }

  void resync(ApplyFixture.Feed feed, long time, ExchangeBuilder... exchanges) {
    send(feed, time, BEGIN_SYNC);
    for (ExchangeBuilder exchange : exchanges) {
      send(feed, time, exchange.item());
    }
    send(feed, time, END_SYNC);
    var unused = cluster.stepAll();
  }

  /** Confirms the times from {@code since} until before {@code now}. */
  void confirm(ApplyFixture.Feed feed, long since, long now) {
    send(
        feed,
        now,
        Item.newBuilder()
            .setCoverage(
                Coverage.newBuilder().setSince(START + NOW + since).setUntil(START + NOW + now))
            .build());
  }

  /** Returns an exchange that ends its leases at the time that the feeder saw. */
  static Item endedAt(long time, ExchangeBuilder exchange) {
    Item.Builder item = exchange.item().toBuilder();
    item.getExchangeBuilder()
        .getLeasesBuilderList()
        .forEach(lease -> lease.setEndedAt(START + NOW + time));
    return item.build();
  }

  void send(ApplyFixture.Feed feed, long time, Item item) {
    cluster.setNow(NOW + time);
    assertThat(feed.send(item).getMessage()).isEmpty();
  }

  static ExchangeBuilder at(long time, Duid client) {
    return ExchangeBuilder.of(client, NOW + time);
  }

  static Item alive(long missingSince) {
    return Item.newBuilder().setAlive(Alive.newBuilder().setMissingSince(missingSince)).build();
  }

  void tick(long time) {
    cluster.setNow(NOW + time);
    var unused = cluster.apply(Command.newBuilder().setBarrier(Barrier.getDefaultInstance()));
  }

  void purgeAt(long time) {
    cluster.setNow(NOW + time);
    assertThat(cluster.purge().getDone()).isTrue();
    assertThat(cluster.verify().errors()).isEmpty();
  }

  LeaseTimeline timeline(String target, long from, long to) {
    try (StoreView view = cluster.view()) {
      return view.timeline(Ipv6Prefix.parse(target), storeTime(NOW + from), storeTime(NOW + to));
    }
  }

  static String range(long since, long until) {
    return (since - storeTime(NOW)) + ".." + (until - storeTime(NOW));
  }

  List<String> periods(long from, long to) {
    return timeline(IN_P, from, to).periods().stream()
        .map(
            period ->
                (period.binding().client().equals(X) ? "X " : "Y ")
                    + range(period.since(), period.until())
                    + " "
                    + period.end())
        .toList();
  }

  List<String> unknown(long from, long to) {
    return timeline(IN_P, from, to).unknown().stream()
        .map(
            each ->
                (each.reason() + " " + range(each.since(), each.until()) + " " + each.source())
                    .trim())
        .toList();
  }

  boolean hasRecords() {
    try (StoreView view = cluster.view()) {
      PinnedSnapshot pinned = view.pin();
      try (RowIterator rows =
          pinned
              .reader()
              .range(ColumnFamily.HISTORY, new byte[0], SearchIndexKeys.BINDING_ROWS.from())) {
        return rows.next();
      } finally {
        pinned.release();
      }
    }
  }
}

package bindery.feed;

import static bindery.store.apply.ApplyFixture.BEGIN_SYNC;
import static bindery.store.apply.ApplyFixture.END_SYNC;
import static bindery.store.apply.ApplyFixture.NOW;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.base.NodeApi;
import bindery.log.v1.AcceptSweep;
import bindery.log.v1.Command;
import bindery.log.v1.Item;
import bindery.log.v1.Lease.EndReason;
import bindery.log.v1.OpenSession;
import bindery.log.v1.RemoveFeeder;
import bindery.model.LeaseKey;
import bindery.store.StoreSamples;
import bindery.store.apply.ApplyFixture;
import bindery.store.apply.ExchangeBuilder;
import bindery.v1.Open;
import io.grpc.Status;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which resyncs show that their server has gone back. Each client has renewed once. */
final class OlderVersionCounterTest {
  private static final int CLIENTS = OlderVersionCounter.LEASES_MIN;
  private static final long GRANTED = NOW - 1_000;
  private static final long RENEWED = NOW - 500;

  @AutoClose private final ApplyFixture store;
  private final Open.Builder open =
      Open.newBuilder().setSource("kea").setFeeder("a").setCanRepeatResync(true);
  private ApplyFixture.Feed feed;

  OlderVersionCounterTest(@TempDir Path directory) {
    store = new ApplyFixture(directory);
    var unused = store.addLink("one", "2001:db8:1::/64");
    feed = store.feed(session("a"));
    resync(grants(GRANTED));
    grants(RENEWED).forEach(feed::send);
  }

  private static OpenSession.Builder session(String feeder) {
    return OpenSession.newBuilder().setSource("kea").setFeeder(feeder).setLongRunning(true);
  }

  private static LeaseKey lease(int client) {
    return StoreSamples.address("2001:db8:1::" + (client + 1));
  }

  private static ExchangeBuilder of(int client, long time) {
    return ExchangeBuilder.of(StoreSamples.client(client), time)
        .linkAddress("2001:db8:1::")
        .current();
  }

  private static List<Item> grants(long time) {
    return IntStream.range(0, CLIENTS)
        .mapToObj(client -> of(client, time).put(lease(client)).item())
        .toList();
  }

  private void resync(List<Item> items) {
    Stream.of(List.of(BEGIN_SYNC), items, List.of(END_SYNC))
        .flatMap(List::stream)
        .forEach(feed::send);
    var unused = store.stepAll();
  }

  private OlderVersionCounter newCounter() {
    return new OlderVersionCounter(store::view, open.build(), feed.session());
  }

  /** Counts a resync whose start the store does not have yet. */
  private Optional<Status> count(List<Item> items) {
    OlderVersionCounter counter = newCounter();
    counter.count(1_000, List.of(BEGIN_SYNC));
    items.forEach(item -> counter.count(1_001, List.of(item)));
    return counter.refusal();
  }

  private void holdOlderVersions() {
    feed = store.feed(session("a").setTakesOver(true).setIsRequested(true));
    resync(grants(GRANTED));
  }

  @Test
  void fiveOlderVersions_endTheSession_butNotFour() {
    assertThat(count(grants(GRANTED).subList(1, CLIENTS))).isEmpty();

    Status status = count(grants(GRANTED)).orElseThrow();
    assertThat(status.getCode()).isEqualTo(Status.Code.FAILED_PRECONDITION);
    assertThat(status.getDescription()).startsWith(NodeApi.SERVER_WENT_BACK).contains("1::1");
  }

  @Test
  void olderVersionsThatHaveExpired_countToo() {
    List<Item> ends =
        IntStream.range(0, CLIENTS)
            .mapToObj(client -> of(client, GRANTED).end(lease(client), EndReason.EXPIRED).item())
            .toList();

    assertThat(count(ends)).isPresent();
  }

  @Test
  void sameOrLaterVersions_doNotCount() {
    assertThat(count(grants(RENEWED))).isEmpty();
    assertThat(count(grants(NOW))).isEmpty();
  }

  @Test
  void eachResync_countsFromZero() {
    OlderVersionCounter counter = newCounter();
    counter.count(1_000, grants(GRANTED).subList(1, CLIENTS));
    counter.count(1_010, List.of(BEGIN_SYNC, grants(GRANTED).get(0)));

    assertThat(counter.refusal()).isEmpty();
  }

  @Test
  void feederThatCannotRepeatItsResync_isFollowed() {
    open.clearCanRepeatResync();

    assertThat(count(grants(GRANTED))).isEmpty();
  }

  @Test
  void renewalsThatOvertakeTheirCopies_doNotCount() {
    var unused = feed.send(BEGIN_SYNC);
    grants(NOW).forEach(feed::send);
    OlderVersionCounter counter = newCounter();
    counter.count(1_000, grants(RENEWED));

    assertThat(counter.refusal()).isEmpty();
  }

  @Test
  void grantsInTheFuture_doNotCount() {
    grants(NOW + 3_600).forEach(feed::send);

    assertThat(count(grants(NOW))).isEmpty();
  }

  @Test
  void leasesOfAnImport_doNotCount() {
    grants(NOW).forEach(store.feed("kea", "import")::send);
    assertThat(count(grants(RENEWED))).isEmpty();

    RemoveFeeder.Builder removal = RemoveFeeder.newBuilder().setSource("kea").setFeeder("import");
    store.apply(Command.newBuilder().setRemoveFeeder(removal));
    assertThat(count(grants(RENEWED))).as("after its feeder is removed").isEmpty();
  }

  @Test
  void sourceWithASecondLiveFeeder_isFollowed() {
    var unused = store.feed(session("partner"));

    assertThat(count(grants(GRANTED))).isEmpty();
  }

  @Test
  void repeatedResync_isNotEnded_evenIfThisNodeLacksItsSession() {
    open.setServerWentBack(true);

    assertThat(count(grants(GRANTED))).isEmpty();
  }

  @Test
  void leasesOnHold_doNotCount_norAfterTheSweepIsAccepted() {
    holdOlderVersions();
    assertThat(store.jobs()).singleElement().matches(job -> job.getSweep().getGoing() == CLIENTS);
    assertThat(count(grants(GRANTED))).isEmpty();

    store.apply(Command.newBuilder().setAcceptSweep(AcceptSweep.newBuilder().setSource("kea")));
    assertThat(count(grants(GRANTED))).as("during the sweep").isEmpty();
    var unused = store.stepAll();
    assertThat(store.jobs()).isEmpty();
    assertThat(count(grants(GRANTED))).as("after the sweep").isEmpty();
  }

  @Test
  void secondReturn_inTheSessionOfTheFirstHold_countsAgain() {
    holdOlderVersions();
    open.setServerWentBack(true);
    OlderVersionCounter counter = newCounter();
    counter.count(1, List.of(BEGIN_SYNC, END_SYNC));
    grants(NOW).forEach(feed::send);

    counter.count(1_000, List.of(BEGIN_SYNC));
    counter.count(1_001, grants(GRANTED));

    assertThat(counter.refusal()).isPresent();
  }
}

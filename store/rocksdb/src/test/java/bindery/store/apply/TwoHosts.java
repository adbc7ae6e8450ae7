package bindery.store.apply;

import static bindery.store.apply.ApplyFixture.BEGIN_SYNC;
import static bindery.store.apply.ApplyFixture.END_SYNC;
import static bindery.store.apply.ApplyFixture.NOW;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.AcceptSweep;
import bindery.log.v1.Alive;
import bindery.log.v1.Command;
import bindery.log.v1.Item;
import bindery.log.v1.OpenSession;
import bindery.log.v1.RemoveFeeder;
import bindery.log.v1.Source;
import bindery.model.LeaseKey;
import bindery.store.StoreSamples;
import bindery.store.StoreView;
import bindery.store.apply.ApplyFixture.Feed;
import bindery.store.source.SweepHolds;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Holds a store with one source, whose owner has reported and confirmed the leases of four clients.
 */
public final class TwoHosts implements AutoCloseable {
  public static final long GRANTED = NOW - 100;

  public final ApplyFixture store;
  public final Feed owner;

  public TwoHosts(Path directory) {
    this(new ApplyFixture(directory));
  }

  /** Takes an empty store, and closes it later. */
  public TwoHosts(ApplyFixture store) {
    this.store = store;
    owner = store.feed(session("a"));
    resync(owner, 0, 1, 2, 3);
    owner.send(Item.newBuilder().setAlive(Alive.getDefaultInstance()).build());
    store.setNow(NOW + 10);
  }

  public static OpenSession.Builder session(String feeder) {
    return OpenSession.newBuilder().setSource("kea").setFeeder(feeder).setLongRunning(true);
  }

  public static LeaseKey lease(int number) {
    return StoreSamples.prefix("3fff:1:0:%x00::/56".formatted(number + 1));
  }

  /** Begins an exchange that is Kea's current state. */
  public static ExchangeBuilder at(int client, long cltt) {
    return ExchangeBuilder.of(StoreSamples.client(client), cltt).fromKea().current();
  }

  public static ExchangeBuilder put(int client, long cltt) {
    return at(client, cltt).put(lease(client), 1_000, 1_000);
  }

  public Feed guest() {
    return store.feed(session("guest").setGuestOf("a"));
  }

  public Feed otherSource() {
    return store.feed(session("a").setSource("successor"));
  }

  public Feed takeOver() {
    return store.feed(session("a").setTakesOver(true).setFormerGuest("guest"));
  }

  /** Runs a complete resync with the first grants of these clients, and its sweep. */
  public void resync(Feed feed, int... clients) {
    feed.send(BEGIN_SYNC);
    IntStream.of(clients).forEach(client -> feed.send(put(client, GRANTED).copy()));
    feed.send(END_SYNC);
    store.stepAll();
  }

  /** Returns the clients that have the lease with their own number. */
  public List<Integer> served() {
    return IntStream.range(0, 10).filter(client -> holds(client, lease(client))).boxed().toList();
  }

  public boolean holds(int client, LeaseKey lease) {
    return store
        .bindingOf(lease)
        .filter(binding -> binding.client().equals(StoreSamples.client(client)))
        .isPresent();
  }

  public long granted(int client) {
    return store.bindingOf(lease(client)).orElseThrow().indexedLease(lease(client)).granted()
        - ApplyFixture.storeTime(0);
  }

  public long onHold() {
    return store.jobs().stream()
        .filter(SweepHolds::isHold)
        .mapToLong(job -> job.getSweep().getGoing())
        .sum();
  }

  public void removeFeeder(String name) {
    store.apply(
        Command.newBuilder()
            .setRemoveFeeder(RemoveFeeder.newBuilder().setSource("kea").setFeeder(name)));
  }

  public void acceptSweep() {
    store.apply(Command.newBuilder().setAcceptSweep(AcceptSweep.newBuilder().setSource("kea")));
    store.stepAll();
  }

  public Source source() {
    try (StoreView view = store.view()) {
      return view.sources().get(0);
    }
  }

  @Override
  public void close() {
    try (store) {
      assertThat(store.verify().errors()).isEmpty();
    }
  }
}

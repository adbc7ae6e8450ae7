package bindery.store.apply.story;

import bindery.log.v1.Alive;
import bindery.log.v1.GroupResult;
import bindery.log.v1.Item;
import bindery.log.v1.ItemResult;
import bindery.log.v1.OpenSession;
import bindery.store.StoreView;
import bindery.store.apply.ApplyFixture;
import bindery.store.apply.lease.VerdictProbe;

/** Plays one host of a story: a DHCPv6 server with its clock and its feeder. */
final class StoryHost {
  private static final Item HEARTBEAT =
      Item.newBuilder().setAlive(Alive.getDefaultInstance()).build();

  private final ApplyFixture store;
  private final OpenSession identity;
  private ApplyFixture.Feed feed;
  private long clockAheadSeconds;
  private boolean sendsHeartbeats;

  StoryHost(ApplyFixture store, OpenSession.Builder open, long clockAheadSeconds) {
    this.store = store;
    this.clockAheadSeconds = clockAheadSeconds;
    identity = open.clone().clearTakesOver().clearFormerGuest().build();
    feed = store.feed(open);
    sendsHeartbeats = open.getLongRunning();
  }

  static OpenSession.Builder session(String source, String feeder) {
    return OpenSession.newBuilder().setSource(source).setFeeder(feeder).setLongRunning(true);
  }

  String source() {
    return identity.getSource();
  }

  String feeder() {
    return identity.getFeeder();
  }

  long clockAheadSeconds() {
    return clockAheadSeconds;
  }

  void setClockAhead(long seconds) {
    clockAheadSeconds = seconds;
  }

  void restart(boolean hasLostLeases) {
    feed = store.feed(identity.toBuilder().setTakesOver(hasLostLeases));
    sendsHeartbeats = identity.getLongRunning();
  }

  void stopHeartbeats() {
    sendsHeartbeats = false;
  }

  void sendHeartbeat(long now) {
    if (sendsHeartbeats) {
      check(feed.sendWithClock(HEARTBEAT, now + clockAheadSeconds));
    }
  }

  /** Sends an item, and returns false if it is stale. */
  boolean send(Item item) {
    GroupResult result = feed.sendForGroupResult(item);
    check(result);
    return result.getItemsCount() == 0;
  }

  private static void check(GroupResult result) {
    if (result.hasRefusal()) {
      throw new IllegalArgumentException(result.getRefusal().getMessage());
    }
    for (ItemResult item : result.getItemsList()) {
      if (item.getOutcome() == ItemResult.Outcome.REJECTED) {
        throw new IllegalArgumentException(item.getMessage());
      }
    }
  }

  /** Sends an update, and returns the name of its verdict. */
  String send(StoryUpdate update) {
    Item item = update.toItem(draft -> probe(draft).version());
    VerdictProbe probe = probe(item);
    if (send(item) != probe.wins()) {
      throw new AssertionError("the store's result contradicts the verdict " + probe.verdict());
    }
    return probe.verdict();
  }

  private VerdictProbe probe(Item item) {
    try (StoreView view = store.view()) {
      return VerdictProbe.of(view, source(), feeder(), item);
    }
  }
}

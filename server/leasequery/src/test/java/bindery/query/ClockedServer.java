package bindery.query;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.Alive;
import bindery.log.v1.Apply;
import bindery.log.v1.BeginSync;
import bindery.log.v1.Command;
import bindery.log.v1.Coverage;
import bindery.log.v1.EndSync;
import bindery.log.v1.Group;
import bindery.log.v1.Item;
import bindery.log.v1.Lease;
import bindery.log.v1.OpenSession;
import bindery.model.Duid;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Simulates a DHCPv6 server with its own clock and link, and its feeder. It keeps the list of
 * leases by which a test judges answers. Times are seconds since 1970.
 */
public final class ClockedServer {
  private final QueryStoreFixture store;
  private final String name;
  private final Map<Integer, Grant> leases = new TreeMap<>();
  private final List<Period> periods = new ArrayList<>();
  private long now;
  private long lastReport;
  private long periodStart;
  private long steps;
  private long latestSinceReport;
  private long epoch;
  private long session;
  private long sequence;
  private int clients;

  record Grant(int client, long cltt, int valid) {}

  /** Has the times that the clock showed between two steps, and the sum of the steps before. */
  private record Period(long since, long until, long steps) {}

  /** Creates a server whose name, in hexadecimal digits, also selects its prefix. */
  public ClockedServer(QueryStoreFixture store, String name, long now) {
    this.store = store;
    this.name = name;
    this.now = now;
    store.link(name, List.of(address(0) + "/64"), List.of());
    resync();
  }

  public String address(int host) {
    return "2001:db8:%s::%x".formatted(name, host);
  }

  Duid relay() {
    return Duid.parse("0003000102005e10000" + name);
  }

  public void advance(long seconds) {
    now += seconds;
    latestSinceReport = Math.max(latestSinceReport, now);
  }

  /** Sets only this clock, while the cluster runs or after it was down. */
  void step(long seconds, boolean followsOutage) {
    if (seconds > 0 && followsOutage) {
      periods.clear();
      periodStart = 0;
    } else {
      periods.add(new Period(periodStart, now, steps));
      periodStart = lastReport + seconds;
    }
    steps += seconds;
    advance(seconds);
  }

  // A forward step takes no time from a grant that the clock may have made before it.
  private long end(Grant lease) {
    long stepsBefore =
        periods.stream()
            .filter(period -> period.since() <= lease.cltt() && lease.cltt() <= period.until())
            .mapToLong(Period::steps)
            .reduce(steps, Math::min);
    return lease.cltt() + lease.valid() + steps - stepsBefore;
  }

  /** Returns the live leases. One that a step back has revived counts once the step is reported. */
  Map<Integer, Grant> leases() {
    Map<Integer, Grant> live = new TreeMap<>(leases);
    live.values().removeIf(lease -> end(lease) <= latestSinceReport);
    return live;
  }

  long remaining(Grant lease) {
    return end(lease) - now;
  }

  /** Grants an address to a new client, after its holder has released it. */
  public void grant(int host, int valid) {
    Grant grant = new Grant(++clients, now, valid);
    Grant former = leases.put(host, grant);
    Item put = item(host, grant, Lease.Operation.PUT);
    send(former == null ? List.of(put) : List.of(item(host, former, Lease.Operation.END), put));
  }

  /** Loads another server's leases, as a new host does with a copy of the lease file. */
  void takeOver(ClockedServer former) {
    former.leases.forEach(
        (host, grant) -> send(List.of(former.item(host, grant, Lease.Operation.PUT))));
  }

  /** Drops the leases that have expired by this server's clock, and resyncs. */
  void reclaim() {
    leases.keySet().retainAll(leases().keySet());
    resync();
  }

  /** Shows that the feeder runs, as a feeder without heartbeats does. */
  void confirmCoverage() {
    send(List.of(Item.newBuilder().setCoverage(Coverage.newBuilder().setUntil(now)).build()));
  }

  void heartbeat() {
    send(List.of(Item.newBuilder().setAlive(Alive.getDefaultInstance()).build()));
  }

  private Item item(int host, Grant grant, Lease.Operation operation) {
    Lease.Builder lease =
        QueryStoreFixture.address(address(host), grant.valid(), grant.valid()).toBuilder();
    return Item.newBuilder()
        .setExchange(
            QueryStoreFixture.exchange(grant.client(), name)
                .setCltt(grant.cltt())
                .setRelayed(true)
                .addRelayIds(ByteString.copyFrom(relay().octets().toArray()))
                .addLeases(lease.setGranted(grant.cltt()).setOperation(operation)))
        .build();
  }

  private void send(List<Item> items) {
    if (!trySend(items)) {
      resync();
    }
  }

  private boolean trySend(List<Item> items) {
    Group.Builder group =
        Group.newBuilder()
            .setSource(name)
            .setFeeder("feeder")
            .setSession(session)
            .setFirstSequence(sequence + 1)
            .setSourceClockMillis(now * 1_000)
            .addAllItems(items);
    sequence += items.size();
    latestSinceReport = now;
    lastReport = now;
    return !store
        .apply(Command.newBuilder().setApply(Apply.newBuilder().addGroups(group)))
        .getApply()
        .getGroups(0)
        .hasRefusal();
  }

  private void resync() {
    OpenSession.Builder open =
        OpenSession.newBuilder()
            .setSource(name)
            .setFeeder("feeder")
            .setEpoch(++epoch)
            .setLongRunning(true);
    session = store.apply(Command.newBuilder().setOpenSession(open)).getOpen().getSession();
    sequence = 0;
    List<Item> items = new ArrayList<>();
    items.add(Item.newBuilder().setBeginSync(BeginSync.getDefaultInstance()).build());
    leases.forEach((host, grant) -> items.add(item(host, grant, Lease.Operation.PUT)));
    items.add(Item.newBuilder().setEndSync(EndSync.getDefaultInstance()).build());
    assertThat(trySend(items)).isTrue();
  }
}

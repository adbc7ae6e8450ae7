package bindery.kea.ha;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.feed.item.ItemMapper;
import bindery.log.v1.Command;
import bindery.log.v1.Group;
import bindery.log.v1.GroupResult;
import bindery.log.v1.Item;
import bindery.log.v1.OpenSession;
import bindery.model.Bytes;
import bindery.model.DhcpTime;
import bindery.model.LeaseKey;
import bindery.store.BindingStore;
import bindery.store.StoreView;
import bindery.store.apply.ApplyFixture;
import bindery.store.row.BindingRecord;
import bindery.v1.ItemResult;
import bindery.v1.SourceStatus;
import bindery.v1.StatusResponse;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Applies the simulated feeders' items to a real store, with the node's mapping and rules. */
final class SimulatedCluster implements AutoCloseable {
  static final String SOURCE = "kea";

  /** The lag of the slowest feeder, as the status reports it. */
  long lagMillis;

  /** How far the status shows the source's clock ahead. */
  long skewMillis;

  private final ApplyFixture store;
  final VirtualScheduler time =
      new VirtualScheduler((ApplyFixture.START + ApplyFixture.NOW) * 1_000);

  SimulatedCluster(Path directory) {
    store = new ApplyFixture(directory);
    store.addLink("access", "2001:db8::/64");
  }

  StatusResponse status() {
    return StatusResponse.newBuilder()
        .setLevel(BindingStore.LEVEL_SUPPORTED)
        .addSources(
            SourceStatus.newBuilder()
                .setName(SOURCE)
                .setLagMillis(lagMillis)
                .setSkewMillis(skewMillis))
        .build();
  }

  private void advanceClock() {
    store.setNow(time.instant().getEpochSecond() - ApplyFixture.START);
  }

  /** Opens a session, and returns the fields that each of its groups has. */
  Group open(String feeder) {
    advanceClock();
    OpenSession.Builder open =
        OpenSession.newBuilder()
            .setSource(SOURCE)
            .setFeeder(feeder)
            .setEpoch(store.index())
            .setLongRunning(true);
    long session = store.apply(Command.newBuilder().setOpenSession(open)).getOpen().getSession();
    return Group.newBuilder().setSource(SOURCE).setFeeder(feeder).setSession(session).build();
  }

  List<ItemResult> apply(Group.Builder group, List<bindery.v1.Item> items) {
    advanceClock();
    for (bindery.v1.Item item : items) {
      ItemMapper.MappedItem mapped = ItemMapper.map(item);
      assertThat(mapped.message()).isEmpty();
      group.addItems(
          item.getExchange().getCopy() ? replaceIfUnchanged(group, mapped.item()) : mapped.item());
    }
    GroupResult result = store.group(group);
    assertThat(result.getRefusal().getMessage()).isEmpty();
    return result.getItemsList().stream()
        .map(item -> ItemMapper.mapResult(group.getFirstSequence() + item.getIndex(), item))
        .toList();
  }

  // The detector never replaces the first exchange of a batch, so it gets a stale one first.
  private Item replaceIfUnchanged(Group.Builder group, Item copy) {
    Item.Builder sample = copy.toBuilder();
    sample
        .getExchangeBuilder()
        .setCltt(ApplyFixture.START)
        .getLeasesBuilder(0)
        .setOperation(bindery.log.v1.Lease.Operation.SEEN);
    try (StoreView view = store.view()) {
      return view.unchangedDetector(SOURCE, group.getFeeder(), group.getSession())
          .map(detector -> detector.replaceUnchanged(List.of(sample.build(), copy)).get(1))
          .orElse(copy);
    }
  }

  void runJobs() {
    advanceClock();
    store.stepAll();
  }

  @Nullable SimulatedLease lease(int number) {
    LeaseKey key = SimulatedLease.key(number);
    BindingRecord binding = store.bindingOf(key).orElse(null);
    return binding == null
        ? null
        : new SimulatedLease(
            number,
            lastByte(binding.client().octets()),
            DhcpTime.toUnixSeconds(binding.indexedLease(key).granted()),
            lastByte(binding.remoteIds().get(0).octets()),
            SimulatedLease.State.HELD);
  }

  private static int lastByte(Bytes bytes) {
    return bytes.toArray()[bytes.size() - 1] & 0xff;
  }

  @Override
  public void close() {
    try (store) {
      assertThat(store.verify().errors()).isEmpty();
    }
  }
}

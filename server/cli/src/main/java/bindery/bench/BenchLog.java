package bindery.bench;

import bindery.feed.item.ItemMapper;
import bindery.feed.link.LinkHandler;
import bindery.log.v1.Apply;
import bindery.log.v1.Command;
import bindery.log.v1.Group;
import bindery.log.v1.OpenSession;
import bindery.log.v1.PutLink;
import bindery.log.v1.Result;
import bindery.log.v1.SetCluster;
import bindery.log.v1.Settings;
import bindery.store.BindingStore;
import bindery.v1.Item;
import java.util.List;

/**
 * Builds log entries for a benchmark and applies them to a store, without Raft or network. Cluster
 * time advances by a second with each entry, so that no renewal repeats an earlier one exactly.
 */
final class BenchLog {
  private static final String NAME = "bench";
  private static final long START_MILLIS = 1_700_000_000_000L;

  private final BindingStore store;
  private final long session;
  private long index;
  private long sequence;

  /** Bootstraps an empty store, with the data's links and one feeder session. */
  BenchLog(BindingStore store, BenchData data) {
    this.store = store;
    var unused =
        apply(
            command()
                .setSetCluster(
                    SetCluster.newBuilder()
                        .setLevel(BindingStore.LEVEL_SUPPORTED)
                        .setSettings(
                            Settings.newBuilder().setRetainHistorySeconds(Integer.MAX_VALUE)))
                .build());
    for (bindery.v1.Link link : data.links()) {
      var unusedLink =
          apply(
              command()
                  .setPutLink(PutLink.newBuilder().setLink(LinkHandler.validate(link)))
                  .build());
    }
    OpenSession.Builder open = OpenSession.newBuilder().setSource(NAME).setFeeder(NAME).setEpoch(1);
    session = apply(command().setOpenSession(open).build()).getOpen().getSession();
  }

  private Command.Builder command() {
    return Command.newBuilder()
        .setLevel(BindingStore.LEVEL_SUPPORTED)
        .setProposedAtMillis(START_MILLIS + index * 1_000);
  }

  /** Returns the cluster time of the next entry, in seconds since 1970. */
  long now() {
    return START_MILLIS / 1_000 + index;
  }

  /** Builds the next entry. Apply it before building another. */
  Command entry(List<Item> items) {
    Group.Builder group =
        Group.newBuilder()
            .setSource(NAME)
            .setFeeder(NAME)
            .setSession(session)
            .setFirstSequence(sequence + 1);
    items.forEach(item -> group.addItems(ItemMapper.map(item).item()));
    sequence += items.size();
    return command().setApply(Apply.newBuilder().addGroups(group)).build();
  }

  Result apply(Command command) {
    return store.apply(1, ++index, command);
  }
}

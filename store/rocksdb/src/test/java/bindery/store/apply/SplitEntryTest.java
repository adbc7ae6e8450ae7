package bindery.store.apply;

import static bindery.store.BindingStore.LEVEL_SUPPORTED;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.Apply;
import bindery.log.v1.Command;
import bindery.log.v1.Group;
import bindery.log.v1.Item;
import bindery.log.v1.OpenSession;
import bindery.log.v1.Refusal;
import bindery.log.v1.Result;
import bindery.log.v1.SetCluster;
import bindery.store.StoreSamples;
import bindery.store.StoreView;
import bindery.store.apply.job.JobLimits;
import bindery.store.model.AppliedIndex;
import bindery.store.model.EntryLimits;
import bindery.store.rocks.RocksDbHandle;
import bindery.store.rocks.RocksDbOptions;
import bindery.store.rocks.RowBatch;
import bindery.store.tool.StoreDigest;
import bindery.store.tool.StoreVerifier;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.Cache;

/** Tests an entry that needs several writes, with a crash between any two of them. */
class SplitEntryTest {
  private static final int ITEMS = 12;

  /** Forces about two writes for every three items. */
  private static final LogEntryApplier APPLIER =
      new LogEntryApplier(
          JobLimits.STANDARD, new EntryLimits(32, 1 << 20, 1 << 20, 2_000, 1_000, 250, 100_000));

  private static final AppliedIndex LAST = new AppliedIndex(1, 4);

  /** Simulates a power failure. */
  private static final class CrashException extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  private static Command.Builder command() {
    return Command.newBuilder().setProposedAtMillis(ApplyFixture.START * 1_000);
  }

  private static Result apply(
      RocksDbHandle database, AppliedIndex at, Command command, int writesMax) {
    RowBatch batch = database.newBatch();
    int[] writes = {0};
    Result result =
        APPLIER.apply(
            database.reader(),
            batch,
            at,
            command,
            () -> {
              if (writes[0]++ == writesMax) {
                throw new CrashException();
              }
              database.write(batch);
              batch.clear();
            });
    database.write(batch);
    return result;
  }

  private static Command entry() {
    List<Item> items = new ArrayList<>();
    for (int i = 0; i < ITEMS; i++) {
      // Each lease moves between clients, so that the order matters.
      items.add(
          ExchangeBuilder.of(StoreSamples.client(i), 10 + i)
              .put(StoreSamples.address("2001:db8::" + (1 + i / 2)))
              .item());
    }
    Group.Builder group =
        Group.newBuilder().setSource("kea").setFeeder("a").setSession(2).setFirstSequence(1);
    return command()
        .setApply(
            Apply.newBuilder()
                .addGroups(group.clone().addAllItems(items.subList(0, 5)))
                // always a gap, however much was applied
                .addGroups(group.clone().setFirstSequence(9))
                .addGroups(group.clone().setFirstSequence(6).addAllItems(items.subList(5, ITEMS))))
        .build();
  }

  private static void openSession(RocksDbHandle database) {
    SetCluster.Builder level = SetCluster.newBuilder().setLevel(LEVEL_SUPPORTED);
    OpenSession.Builder open = OpenSession.newBuilder().setSource("kea").setFeeder("a");
    apply(database, new AppliedIndex(1, 1), command().setSetCluster(level).build(), 0);
    apply(database, new AppliedIndex(1, 2), command().setOpenSession(open.setEpoch(1)).build(), 0);
  }

  private static StoreDigest content(RocksDbHandle database) {
    assertThat(database.acquire()).isTrue();
    try (StoreView view = new StoreView(database)) {
      assertThat(StoreVerifier.verify(view).errors()).isEmpty();
      return StoreDigest.read(view, () -> false);
    }
  }

  private static RocksDbHandle open(Path directory, Cache cache) {
    RocksDbHandle database = new RocksDbHandle(directory, cache, ApplyFixture.SMALL);
    openSession(database);
    return database;
  }

  @Test
  void apply_crashBetweenAnyTwoWrites_resumesToSameContent(@TempDir Path temp) {
    try (Cache cache = RocksDbOptions.newCache(8L << 20)) {
      RocksDbHandle whole = open(temp.resolve("whole"), cache);
      Result result = apply(whole, LAST, entry(), Integer.MAX_VALUE);
      StoreDigest expected = content(whole);
      whole.release();
      assertThat(result.getApply().getGroupsCount()).isEqualTo(3);
      assertThat(result.getApply().getGroups(1).getRefusal().getCode()).isEqualTo(Refusal.Code.GAP);
      assertThat(result.getApply().getGroups(2).getLastSequence()).isEqualTo(ITEMS);

      int writes = 0;
      for (boolean isComplete = false; !isComplete; writes++) {
        RocksDbHandle database = open(temp.resolve("ended-" + writes), cache);
        int writesMax = writes;
        isComplete = isApplied(database, writesMax);
        if (!isComplete) {
          // A crash also loses the caches of the apply thread.
          database.flush();
          database.release();
          database = new RocksDbHandle(temp.resolve("ended-" + writes), cache, ApplyFixture.SMALL);
          Result resumed = apply(database, LAST, entry(), Integer.MAX_VALUE);
          assertThat(resumed.hasApply())
              .as("results after %s writes", writesMax)
              .isEqualTo(writesMax == 0);
        }
        assertThat(content(database)).as("after %s writes", writesMax).isEqualTo(expected);
        database.release();
      }
      assertThat(writes).as("writes that completed the entry").isGreaterThan(3);
    }
  }

  private static boolean isApplied(RocksDbHandle database, int writesMax) {
    try {
      var unused = apply(database, LAST, entry(), writesMax);
      return true;
    } catch (CrashException e) {
      return false;
    }
  }
}

package bindery.raft;

import bindery.store.StoreView;
import bindery.store.rocks.PinnedSnapshot;
import bindery.store.rocks.RocksDbHandle;
import bindery.store.rocks.RowBatch;
import bindery.store.rocks.StoreOptions;
import bindery.store.row.MetaKey;
import bindery.store.tool.ClosedStore;
import java.nio.file.Path;

/**
 * Gives a store the number of an old level, and leaves its other rows. {@code ReleasedDataTest}
 * converts real old stores.
 */
public final class OldLevel {
  public static final int LEVEL = 5;

  private OldLevel() {}

  public static void setOnStopped(Path dataDirectory) {
    var unused =
        ClosedStore.edit(
            dataDirectory.resolve("store"),
            StoreOptions.DEFAULT,
            database -> {
              set(database);
              return dataDirectory;
            });
  }

  public static void setOnRunning(Replica replica) {
    try (StoreView view = replica.store().view()) {
      PinnedSnapshot pinned = view.pin();
      try {
        set(pinned.reader().database());
      } finally {
        pinned.release();
      }
    }
  }

  private static void set(RocksDbHandle database) {
    RowBatch batch = database.newBatch();
    batch.put(MetaKey.LEVEL, LEVEL);
    database.write(batch);
  }
}

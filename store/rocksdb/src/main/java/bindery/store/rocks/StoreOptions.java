package bindery.store.rocks;

import bindery.store.model.StoreException;
import bindery.store.row.Schema;
import bindery.util.Plural;

/**
 * Configures the store's memory budget and the highest cluster level it accepts.
 *
 * @param cacheBytes block cache size, including filters and index blocks; at least 8 MiB
 * @param memtableBytes total size of all memtables before a flush; at least 1 MiB
 */
public record StoreOptions(long cacheBytes, long memtableBytes, int levelSupported) {
  public static final StoreOptions DEFAULT = new StoreOptions(384L << 20, 64L << 20);

  public StoreOptions(long cacheBytes, long memtableBytes) {
    this(cacheBytes, memtableBytes, Schema.LEVEL_SUPPORTED);
  }

  public StoreOptions {
    if (cacheBytes < 8L << 20) {
      throw new IllegalArgumentException(
          "the block cache size of "
              + Plural.of(cacheBytes, "byte")
              + " is too small (expected at least 8 MiB)");
    }
    if (memtableBytes < 1L << 20) {
      throw new IllegalArgumentException(
          "the memtable size of "
              + Plural.of(memtableBytes, "byte")
              + " is too small (expected at least 1 MiB)");
    }
  }

  /** Throws {@link StoreException} if the level is unsupported. The node must then exit. */
  public void checkLevel(String subject, long level) {
    if (level > levelSupported) {
      throw new StoreException(
          String.format(
              "%s requires cluster level %s, but this version of Bindery supports only levels up"
                  + " to %s; install the version that the cluster was upgraded to",
              subject, level, levelSupported));
    }
  }
}

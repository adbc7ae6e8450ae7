package bindery.store.source;

import bindery.log.v1.Identity;
import bindery.log.v1.Source;
import bindery.store.model.ClusterTime;
import bindery.store.rocks.MetaRowCodec;
import bindery.store.rocks.RowBatch;
import bindery.store.rocks.RowReader;
import bindery.store.row.MetaKey;
import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Makes every feeder resync after acknowledged updates were lost. It ends their sessions, and they
 * find a new incarnation when they open the next. No source counts as complete until it has
 * resynced.
 */
public final class ForcedResync {
  /** The session of a feeder that must open a new one. */
  public static final long ENDED_SESSION = -1;

  private ForcedResync() {}

  public static ByteString incarnationOf(long index, long millis) {
    return ByteString.copyFrom(
        ByteBuffer.allocate(2 * Long.BYTES).putLong(index).putLong(millis).flip());
  }

  /** Changes the sources, which the caller writes. Does nothing if the incarnation is not new. */
  public static void apply(
      RowReader reader,
      RowBatch batch,
      List<Source.Builder> sources,
      ByteString incarnation,
      ClusterTime now) {
    Identity identity = MetaRowCodec.readIdentity(reader).orElse(null);
    if (identity == null || identity.getIncarnation().equals(incarnation)) {
      return;
    }
    batch.put(MetaKey.IDENTITY, identity.toBuilder().setIncarnation(incarnation).build());
    batch.put(MetaKey.DATA_LOST, now.unixMillis());
    for (Source.Builder source : sources) {
      source.setPartlyFed(source.getFed() || source.getPartlyFed()).setFed(false);
      source
          .getFeedersBuilderList()
          .forEach(feeder -> feeder.setSession(ENDED_SESSION).setSyncOpen(false));
    }
  }
}

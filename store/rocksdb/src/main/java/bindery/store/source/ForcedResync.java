package bindery.store.source;

import bindery.log.v1.Identity;
import bindery.store.rocks.MetaRowCodec;
import bindery.store.rocks.RowBatch;
import bindery.store.row.MetaKey;
import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;

/**
 * Makes every feeder resync after acknowledged updates were lost. It ends their sessions, and they
 * find a new incarnation when they open the next. No source counts as complete until it has
 * resynced.
 */
public final class ForcedResync {

  private ForcedResync() {}

  public static ByteString incarnationOf(long index, long millis) {
    return ByteString.copyFrom(
        ByteBuffer.allocate(2 * Long.BYTES).putLong(index).putLong(millis).flip());
  }

  /** Changes the sources, which the caller writes. Does nothing if the incarnation is not new. */
  public static void apply(RowBatch batch, SourceTable sources, ByteString incarnation) {
    Identity identity = MetaRowCodec.readIdentity(sources.reader).orElse(null);
    if (identity == null || identity.getIncarnation().equals(incarnation)) {
      return;
    }
    batch.put(MetaKey.IDENTITY, identity.toBuilder().setIncarnation(incarnation).build());
    batch.put(MetaKey.DATA_LOST, sources.time.unixMillis());
    sources.all().forEach(SourceRecord::loseUpdates);
  }
}

package bindery.feeder;

import java.io.Closeable;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Reads the input of a feed command one entry at a time, in bounded memory. Not thread-safe. */
public interface FeedInput extends Closeable {
  /** Returns the next entry, or null at the end. Blocks until input is available. */
  @Nullable FeedEntry next() throws IOException;

  /** Returns the number of bytes read so far, possibly slightly out of date. Thread-safe. */
  long bytesRead();

  /** Returns the input size in bytes, or 0 if unknown. */
  long bytesTotal();
}

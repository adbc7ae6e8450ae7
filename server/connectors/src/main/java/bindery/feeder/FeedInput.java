package bindery.feeder;

import java.io.Closeable;
import java.io.IOException;
import java.util.OptionalDouble;
import org.jspecify.annotations.Nullable;

/** Reads the input of a feed command one entry at a time, in bounded memory. Not thread-safe. */
public interface FeedInput extends Closeable {
  /** Returns the next entry, or null at the end. Blocks until input is available. */
  @Nullable FeedEntry next() throws IOException;

  /** Returns the number of bytes read so far, possibly slightly out of date. Thread-safe. */
  long bytesRead();

  /** Returns the input size in bytes, or 0 if unknown. */
  long bytesTotal();

  /** Returns the share read so far, 0..1; empty if the size is unknown. Thread-safe. */
  default OptionalDouble shareRead() {
    long total = bytesTotal();
    return total <= 0
        ? OptionalDouble.empty()
        : OptionalDouble.of(Math.min(1, (double) bytesRead() / total));
  }
}

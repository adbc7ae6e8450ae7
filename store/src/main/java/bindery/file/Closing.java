package bindery.file;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Closes resources in the reverse order of their opening. Thread-safe. */
public final class Closing {
  private final BiConsumer<AutoCloseable, Exception> onFailure;
  private final Deque<AutoCloseable> opened = new ArrayDeque<>(); // guarded by this

  /**
   * Creates a closer without resources.
   *
   * @param onFailure called for each resource that fails to close; the others are still closed
   */
  public Closing(BiConsumer<AutoCloseable, Exception> onFailure) {
    this.onFailure = onFailure;
  }

  /** Notes a part as opened, and answers it. */
  public synchronized <T extends AutoCloseable> T add(T part) {
    opened.push(part);
    return part;
  }

  /**
   * Adds a resource if the condition holds, and closes it otherwise. The check and the addition are
   * atomic, so no resource is missed if the condition turns false before {@link #now} is called.
   *
   * @return true if the resource was added
   */
  public boolean addOrClose(AutoCloseable part, BooleanSupplier condition) {
    synchronized (this) {
      if (condition.getAsBoolean()) {
        opened.push(part);
        return true;
      }
    }
    close(part);
    return false;
  }

  /** Closes all of them, the last opened first. */
  public void now() {
    for (AutoCloseable part = next(); part != null; part = next()) {
      close(part);
    }
  }

  private synchronized @Nullable AutoCloseable next() {
    return opened.poll();
  }

  private void close(AutoCloseable part) {
    try {
      part.close();
    } catch (Exception e) {
      onFailure.accept(part, e);
    }
  }
}

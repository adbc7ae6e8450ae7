package bindery.base;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Closes resources in the reverse order of their opening. Thread-safe. */
public final class ResourceCloser {
  private final BiConsumer<AutoCloseable, Exception> onFailure;
  private final Deque<AutoCloseable> opened = new ArrayDeque<>(); // guarded by this

  /**
   * Creates a closer without resources.
   *
   * @param onFailure called for each resource that fails to close; the others are still closed
   */
  public ResourceCloser(BiConsumer<AutoCloseable, Exception> onFailure) {
    this.onFailure = onFailure;
  }

  public synchronized <T extends AutoCloseable> T add(T component) {
    opened.push(component);
    return component;
  }

  /**
   * Adds a resource if the condition holds, and closes it otherwise. The check and the addition are
   * atomic, so no resource is missed if the condition turns false before {@link #closeAll} is
   * called.
   *
   * @return true if the resource was added
   */
  public boolean addOrClose(AutoCloseable component, BooleanSupplier condition) {
    synchronized (this) {
      if (condition.getAsBoolean()) {
        opened.push(component);
        return true;
      }
    }
    close(component);
    return false;
  }

  public void closeAll() {
    for (AutoCloseable component = pollComponent();
        component != null;
        component = pollComponent()) {
      close(component);
    }
  }

  private synchronized @Nullable AutoCloseable pollComponent() {
    return opened.poll();
  }

  private void close(AutoCloseable component) {
    try {
      component.close();
    } catch (Exception e) {
      onFailure.accept(component, e);
    }
  }
}

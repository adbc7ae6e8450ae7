package bindery.model;

import java.util.concurrent.ThreadFactory;

/**
 * Creates daemon threads with the given name.
 *
 * @param name the thread name
 * @deprecated This is not part of the DHCPv6 model. Use a {@link ThreadFactory} of your own.
 */
@Deprecated
public record DaemonThreads(String name) implements ThreadFactory {
  @Override
  public Thread newThread(Runnable task) {
    return new bindery.base.DaemonThreads(name).newThread(task);
  }
}

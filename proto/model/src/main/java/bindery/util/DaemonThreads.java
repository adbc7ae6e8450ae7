package bindery.util;

import java.util.concurrent.ThreadFactory;

/** Creates daemon threads that all have the given name. Thread-safe. */
public record DaemonThreads(String name) implements ThreadFactory {
  @Override
  public Thread newThread(Runnable task) {
    Thread thread = new Thread(task, name);
    thread.setDaemon(true);
    return thread;
  }
}

package bindery.apiclient;

import bindery.util.DaemonThreads;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Runs the DNS lookups of one gRPC channel, and reports whether one is running. The channel's own
 * state is CONNECTING during both the lookup and the connection attempt. Each lookup has its own
 * daemon thread, so there is nothing to close. Thread-safe.
 */
final class NameResolverExecutor implements Executor {
  private final AtomicInteger running = new AtomicInteger();

  @Override
  public void execute(Runnable lookup) {
    running.incrementAndGet();
    new DaemonThreads("dns-lookup")
        .newThread(
            () -> {
              try {
                lookup.run();
              } finally {
                running.decrementAndGet();
              }
            })
        .start();
  }

  boolean isBusy() {
    return running.get() > 0;
  }
}

package bindery.feeder;

import bindery.apiclient.ApiException;
import java.io.IOException;

/** Feeds the updates of one DHCP server until it is stopped. */
public interface LongRunningFeeder {
  FeederRuntime runtime();

  /**
   * Feeds on the calling thread until {@link FeederRuntime#stop}. Call it once.
   *
   * @throws IOException if a file or an address cannot be used at startup
   * @throws ApiException see {@link FeederLifecycle#run}
   */
  void run() throws IOException, ApiException, InterruptedException;

  /** Makes a resync start soon, without waiting for it. Thread-safe. */
  void requestResync();

  /**
   * Returns false, or blocks, if the process is frozen or deadlocked. Progress is no condition,
   * because a feeder rightly waits for the cluster and for its server.
   */
  default boolean isResponding() {
    var unused = runtime().items().revision(); // each update needs the tracker's lock
    return true;
  }

  /**
   * Handles SIGHUP with a resync. A feeder that waits for its name may take over instead.
   * Thread-safe.
   */
  default void reload() {
    if (!runtime().guard().reload()) {
      requestResync();
    }
  }
}

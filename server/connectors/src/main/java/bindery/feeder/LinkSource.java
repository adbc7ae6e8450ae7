package bindery.feeder;

import java.util.List;

/** Imports the links of a DHCP server's configuration into the cluster. */
public interface LinkSource {
  /**
   * Imports the links if they have changed, which may block. One thread calls it.
   *
   * @return false if the import could not be tried, so that leases must still wait for it
   */
  boolean poll() throws InterruptedException;

  /** Makes the next poll import all links, even if they are unchanged. Thread-safe. */
  void requestReimport();

  /** Receives the source's subnet ids that belong to a link, after any change. Thread-safe. */
  void onLinksChanged(List<Long> subnetIds);
}

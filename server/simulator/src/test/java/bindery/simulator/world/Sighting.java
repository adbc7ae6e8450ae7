package bindery.simulator.world;

import org.jspecify.annotations.Nullable;

/**
 * Describes one lease in an answer, a routing table or the history.
 *
 * @param client null if the observer does not show it
 * @param line null if the observer does not show it
 * @param versionMin the lowest {@link Grant#version} that can explain what the observer shows
 */
public record Sighting(
    String lease,
    @Nullable String client,
    @Nullable String line,
    long versionMin,
    long versionMax) {
  /** Creates a sighting that fits every version. */
  public Sighting(String lease, @Nullable String client, @Nullable String line) {
    this(lease, client, line, Long.MIN_VALUE, Long.MAX_VALUE);
  }

  /** Returns whether the grant explains all that the observer shows. */
  public boolean shows(Grant grant) {
    return showsHolderOf(grant) && versionMin <= grant.version() && grant.version() <= versionMax;
  }

  boolean showsHolderOf(Grant grant) {
    return showsClientOf(grant) && (line == null || grant.acceptsLine(line));
  }

  boolean showsClientOf(Grant grant) {
    return lease.equals(grant.lease()) && (client == null || client.equals(grant.client()));
  }

  @Override
  public String toString() {
    return lease
        + (client == null ? "" : " of client " + client)
        + (line == null ? "" : " on " + line)
        + (versionMin == Long.MIN_VALUE ? "" : " in version " + versionMin + ".." + versionMax);
  }
}

package bindery.store.row;

import java.nio.charset.StandardCharsets;

/** Lists the keys of the {@code meta} column family. {@code MetaRowCodec} encodes their values. */
public enum MetaKey {
  APPLIED("applied"),
  /** The log entries that an operator chose to skip, if any. */
  SKIPPED("skipped"),
  /** The {@link EntryProgress} of the next entry, if it is partially applied. */
  PART("part"),
  /** The last applied Raft configuration. */
  RAFT_CONFIGURATION("raft-configuration"),
  CLUSTER_TIME("cluster-time"),
  LEVEL("level"),
  /** The cluster's name, DUID and incarnation. */
  IDENTITY("identity"),
  /** The index of the last entry that changed a link; written by {@code BindingStore}. */
  LINKS_CHANGED("links-changed"),
  SETTINGS("settings"),
  JOBS("jobs"),
  /** The last assigned link id. */
  LINK_ID("link-id"),
  SOURCE_ID("source-id"),
  FEEDER_ID("feeder-id"),
  /** The serial of the last history record. */
  HISTORY_SERIAL("history-serial"),
  /** The time from which history is kept; see {@code HistoryCoverage}. */
  HISTORY_FROM("history-from"),
  /** The first and last second of each gap in the history. */
  HISTORY_GAPS("history-gaps"),
  /** The time from which history is detailed enough for timelines. */
  TIMELINE_FROM("timeline-from"),
  /** The last large step of cluster time; see {@code ClockGuard}. */
  CLOCK_JUMP("clock-jump"),
  /** The cluster time at which the loss of committed updates was last found. */
  DATA_LOST("data-lost"),
  /** The gaps of sources that have no row of their own; see {@code SourceGapRows}. */
  SOURCE_GAPS("source-gaps"),
  /** Present if a binding carried a relay-ID; see {@code CarriedIdTracker}. */
  CARRIED_RELAY_ID("carried-relay-id"),
  CARRIED_REMOTE_ID("carried-remote-id");

  private final String label;

  MetaKey(String label) {
    this.label = label;
  }

  public byte[] toBytes() {
    return label.getBytes(StandardCharsets.US_ASCII);
  }

  public String label() {
    return label;
  }
}

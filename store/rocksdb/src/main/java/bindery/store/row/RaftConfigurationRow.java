package bindery.store.row;

import bindery.model.Bytes;
import bindery.store.model.AppliedIndex;
import java.util.Arrays;

/**
 * Holds the last Raft configuration that a store has applied, so that every checkpoint has the list
 * of members. The apply rules and the hash ignore this row, and it needs no level.
 *
 * <pre>
 * row = 01 term(8) index(8) entry
 * </pre>
 *
 * @param position the configuration's place in the Raft log
 * @param entry the encoded log entry, which the store does not interpret
 */
public record RaftConfigurationRow(AppliedIndex position, Bytes entry) {
  private static final int FORMAT = 1;

  public static RaftConfigurationRow decode(byte[] row) {
    RowDecoder in = new RowDecoder("meta row " + MetaKey.RAFT_CONFIGURATION.label(), row);
    in.expectFormat(FORMAT);
    AppliedIndex position = new AppliedIndex(in.i64(), in.i64());
    return new RaftConfigurationRow(
        position, Bytes.wrap(Arrays.copyOfRange(row, in.position(), row.length)));
  }

  public byte[] encode() {
    byte[] bytes = entry.toArray();
    return new RowEncoder(17 + bytes.length)
        .u8(FORMAT)
        .u64(position.term())
        .u64(position.index())
        .bytes(bytes)
        .toArray();
  }

  /**
   * Returns whether this can be the configuration of a store with that applied index.
   *
   * <p>Each term begins with a configuration. A row of an earlier term was therefore left behind by
   * a version that does not maintain it, and may even be from the cluster before a restore.
   */
  public boolean isCurrentAt(AppliedIndex applied) {
    return position.term() == applied.term() && position.index() <= applied.index();
  }
}

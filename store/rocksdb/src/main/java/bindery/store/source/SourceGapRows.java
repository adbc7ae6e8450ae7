package bindery.store.source;

import bindery.log.v1.SourceGap;
import bindery.log.v1.SourceGaps;
import bindery.store.rocks.MetaRowCodec;
import bindery.store.rocks.RowBatch;
import bindery.store.rocks.RowIterator;
import bindery.store.rocks.RowReader;
import bindery.store.row.ColumnFamily;
import bindery.store.row.Keys;
import bindery.store.row.MetaKey;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Reads and writes the rows of {@code meta} that hold the closed gaps. A row is named after its
 * source, so a lookup or a log entry reads only the gaps of the sources that it concerns.
 *
 * <p>The {@link #SHARED} row holds what every lookup needs: the removals of sources, and the gaps
 * that count for all sources. At level 11 it holds all gaps, and no other row exists.
 *
 * <p>Each row is read at most once. Serves one write or one lookup.
 */
public final class SourceGapRows {
  public static final byte KEY_TYPE = 4;

  /** The name of the shared row. No source has an empty name. */
  static final String SHARED = "";

  private final RowReader reader;
  private final Map<String, List<SourceGap>> stored = new HashMap<>();
  private final Map<String, List<SourceGap>> edited = new TreeMap<>();

  public SourceGapRows(RowReader reader) {
    this.reader = reader;
  }

  /** Moves the gaps of level 11 from the shared row to the rows of their sources. */
  public static void splitBySource(RowReader reader, RowBatch batch) {
    SourceGapRows rows = new SourceGapRows(reader);
    rows.edit(SHARED).clear();
    rows.shared().forEach(gap -> rows.edit(rowOf(gap)).add(gap));
    rows.writeTo(batch);
  }

  /** Returns the name of the row that holds a gap from level 12 on. */
  static String rowOf(SourceGap gap) {
    return gap.getReason() == SourceGap.Reason.REMOVED ? SHARED : gap.getSource();
  }

  /** Returns the stored gaps of the shared row, which include all removals. */
  public List<SourceGap> shared() {
    return read(SHARED);
  }

  /** Returns the stored gaps that name this source. */
  public List<SourceGap> of(String source) {
    return of(List.of(source));
  }

  /**
   * Returns the stored gaps that name one of these sources, in about the order in which they
   * closed. If gaps begin together, that order decides which source a lookup names. The empty name
   * selects the gaps that count for all sources.
   */
  public List<SourceGap> of(Collection<String> sources) {
    Stream<SourceGap> own =
        sources.stream()
            .filter(source -> !source.equals(SHARED))
            .flatMap(source -> read(source).stream())
            .sorted(Comparator.comparingLong(SourceGap::getUntil));
    return Stream.concat(own, shared().stream().filter(gap -> sources.contains(gap.getSource())))
        .toList();
  }

  /** Returns the names of the shared row and of all stored rows. */
  List<String> names() {
    List<String> names = new ArrayList<>(List.of(SHARED));
    try (RowIterator rows = reader.prefix(ColumnFamily.META, new byte[] {KEY_TYPE})) {
      while (rows.next()) {
        byte[] key = rows.key();
        names.add(new String(key, 1, key.length - 1, StandardCharsets.UTF_8));
      }
    }
    return names;
  }

  /** Returns the gaps of a row as a list whose changes {@link #writeTo} stores. */
  List<SourceGap> edit(String name) {
    return edited.computeIfAbsent(name, unused -> new ArrayList<>(read(name)));
  }

  /** Writes the shared row if it was edited, and the other rows if they have changed. */
  void writeTo(RowBatch batch) {
    edited.forEach(
        (name, gaps) -> {
          boolean isShared = name.equals(SHARED);
          if (!isShared && gaps.isEmpty()) {
            batch.delete(ColumnFamily.META, key(name));
          } else if (isShared || !gaps.equals(read(name))) {
            SourceGaps row = SourceGaps.newBuilder().addAllGaps(gaps).build();
            batch.put(ColumnFamily.META, key(name), MetaRowCodec.encodeMessage(row));
          }
        });
  }

  private List<SourceGap> read(String name) {
    return stored.computeIfAbsent(
        name,
        unused -> {
          byte[] row = reader.get(ColumnFamily.META, key(name));
          return row == null
              ? List.of()
              : MetaRowCodec.parse("meta row source-gaps", SourceGaps.parser(), row).getGapsList();
        });
  }

  private static byte[] key(String name) {
    if (name.equals(SHARED)) {
      return MetaKey.SOURCE_GAPS.toBytes();
    }
    byte[] source = Keys.source(name);
    return ByteBuffer.allocate(1 + source.length).put(KEY_TYPE).put(source).array();
  }
}

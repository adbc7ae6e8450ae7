package bindery.raft.folder;

import bindery.file.DurableFiles;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServerConfigKeys.Log.CorruptionPolicy;
import org.apache.ratis.server.raftlog.segmented.LogSegment;
import org.apache.ratis.server.raftlog.segmented.LogSegmentPath;
import org.apache.ratis.util.SizeInBytes;
import org.jspecify.annotations.Nullable;

/**
 * Lists and reads the segment files of a Raft log. Only {@link #scan}, {@link #sizeBytes} and
 * {@link #lastDeletable} may be used while the node runs. Segments are named {@code
 * log_FIRST-LAST}, the open one {@code log_inprogress_FIRST}.
 */
public final class RaftLogFiles {
  private static final Pattern SEGMENT = Pattern.compile("log_(?:inprogress_)?(\\d+)(?:-(\\d+))?");
  private static final SizeInBytes ENTRY_BYTES_MAX = SizeInBytes.valueOf(8L << 20);

  private final Path folder;
  private final List<Segment> segments;
  private @Nullable Long openLast; // what last() has read of the open segment

  private record Segment(Path file, long first, @Nullable Long last, long bytes) {}

  private RaftLogFiles(Path folder, List<Segment> segments) {
    this.folder = folder;
    this.segments = segments;
  }

  /** Looks at the segments in {@code folder}, which need not exist. */
  public static RaftLogFiles scan(Path folder) throws IOException {
    List<Segment> segments = new ArrayList<>();
    if (Files.isDirectory(folder)) {
      try (DirectoryStream<Path> files = Files.newDirectoryStream(folder, "log_*")) {
        for (Path file : files) {
          Matcher name = SEGMENT.matcher(file.getFileName().toString());
          long bytes = name.matches() ? size(file) : 0;
          if (bytes > 0) {
            String last = name.group(2);
            segments.add(
                new Segment(
                    file,
                    Long.parseLong(name.group(1)),
                    last == null ? null : Long.valueOf(last),
                    bytes));
          }
        }
      }
    }
    segments.sort(Comparator.comparingLong(Segment::first));
    return new RaftLogFiles(folder, segments);
  }

  private static long size(Path file) throws IOException {
    try {
      return Files.size(file);
    } catch (NoSuchFileException e) {
      return 0; // a running node has just closed or purged the segment
    }
  }

  /**
   * Cuts off what a power cut left in part of the open segment.
   *
   * @throws IOException if that is damaged otherwise
   */
  public void mendTail() throws IOException {
    for (Segment segment : segments) {
      if (segment.last() == null) {
        TornTail.cut(segment.file(), ENTRY_BYTES_MAX.getSizeInt());
      }
    }
  }

  /** Whether there is no segment. An open one without entries counts as one. */
  public boolean isEmpty() {
    return segments.isEmpty();
  }

  /** Whether term and vote are there, which stay when a log is dropped. */
  public boolean hasVote() {
    return Files.exists(folder.resolve("raft-meta"));
  }

  /** The first entry; -1 if there is no segment. */
  public long first() {
    return segments.isEmpty() ? -1 : segments.get(0).first();
  }

  /**
   * The last entry; one less than the first if there is none. Reads the open segment as the engine
   * will, so a torn end does not count; once, since nobody writes there.
   *
   * @throws IOException if the open segment is corrupt
   */
  public long last() throws IOException {
    if (segments.isEmpty()) {
      return -2;
    }
    Segment newest = segments.get(segments.size() - 1);
    Long last = newest.last() != null ? newest.last() : openLast;
    if (last == null) {
      last = newest.first() - 1 + read(newest.file(), entry -> {});
      openLast = last;
    }
    return last;
  }

  /**
   * The term of an entry; empty if the log does not hold it. Reads the segment that does.
   *
   * @throws IOException if that segment is corrupt
   */
  public OptionalLong term(long index) throws IOException {
    long[] term = {-1};
    for (Segment segment : segments) {
      Long last = segment.last();
      if (segment.first() <= index && (last == null || index <= last)) {
        var unused =
            read(
                segment.file(),
                entry -> {
                  if (entry.getIndex() == index) {
                    term[0] = entry.getTerm();
                  }
                });
      }
    }
    return term[0] < 0 ? OptionalLong.empty() : OptionalLong.of(term[0]);
  }

  /**
   * Tells each entry from {@code from} on, in order, up to the end or the first damage: a broken
   * end is what a machine that died may have left.
   *
   * @return what is damaged; empty if nothing is
   */
  Optional<String> read(long from, Consumer<LogEntryProto> each) {
    long[] next = {-1};
    for (Segment segment : segments) {
      Long last = segment.last();
      if (last != null && last < from) {
        continue;
      }
      try {
        var unused =
            read(
                segment.file(),
                entry -> {
                  if (next[0] >= 0 && entry.getIndex() != next[0]) {
                    throw new OutOfOrderException(next[0], entry.getIndex());
                  }
                  next[0] = entry.getIndex() + 1;
                  if (entry.getIndex() >= from) {
                    each.accept(entry);
                  }
                });
      } catch (IOException | OutOfOrderException e) {
        return Optional.of(segment.file().getFileName() + ": " + e.getMessage());
      }
      if (last != null && next[0] != last + 1) {
        return Optional.of(
            segment.file().getFileName()
                + ": ends before entry "
                + next[0]
                + " (expected up to "
                + last
                + ")");
      }
    }
    return Optional.empty();
  }

  private static final class OutOfOrderException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    OutOfOrderException(long expected, long actual) {
      super("entry " + actual + " (expected " + expected + ")");
    }
  }

  private static int read(Path file, Consumer<LogEntryProto> each) throws IOException {
    LogSegmentPath segment = LogSegmentPath.matchLogSegment(file);
    return segment == null
        ? 0
        : LogSegment.readSegmentFile(
            file.toFile(),
            segment.getStartEnd(),
            ENTRY_BYTES_MAX,
            CorruptionPolicy.EXCEPTION,
            null,
            each);
  }

  /** Returns the size of all segments at the time of the scan. */
  public long sizeBytes() {
    return segments.stream().mapToLong(Segment::bytes).sum();
  }

  /**
   * Returns the last entry of the newest segment that may be deleted, or -1 if none may.
   *
   * @param flushed the last entry that the store has on disk
   * @param end the last entry of the log
   */
  public long lastDeletable(LogRetention retention, long flushed, long end) {
    long bytesAfter = 0;
    for (int i = segments.size() - 1; i >= 0; i--) {
      Segment segment = segments.get(i);
      Long last = segment.last();
      if (last != null && retention.allowsDeleting(last, flushed, end - last, bytesAfter)) {
        return last;
      }
      bytesAfter += segment.bytes();
    }
    return -1;
  }

  /**
   * Deletes the segments that the store covers and {@code retention} does not keep.
   *
   * <p>A power cut can undo any of the deletions and so leave a gap. The next call closes the gap
   * before Ratis sees it, because the result depends only on the newer segments.
   *
   * @param flushed the last entry that the store has on disk
   */
  public void deleteOldSegments(LogRetention retention, long flushed) throws IOException {
    long deletable = lastDeletable(retention, flushed, last());
    if (deletable < 0) {
      return;
    }
    // Ratis does not fsync the rename of raft-meta.conf, which replaces the deleted configuration
    // entries.
    DurableFiles.sync(folder);
    List<Segment> old = segments.stream().filter(each -> each.first() <= deletable).toList();
    for (Segment segment : old) {
      Files.delete(segment.file());
    }
    DurableFiles.sync(folder);
    segments.subList(0, old.size()).clear();
  }

  /**
   * Deletes all segments, for good; term and vote stay. Only for a log of which the rows need
   * nothing: the engine would drop the closed segments itself, but stumble over the open one.
   */
  public void drop() throws IOException {
    // From the newest, so that what a crash leaves is a log that ends earlier, not one with a hole.
    for (int i = segments.size() - 1; i >= 0; i--) {
      Files.delete(segments.get(i).file());
    }
    DurableFiles.sync(folder);
  }
}

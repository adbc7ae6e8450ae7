package bindery.raft.storage;

import bindery.base.DurableFiles;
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

  private final Path directory;
  private final List<Segment> segments;
  private TornTailRepair.@Nullable Tear tear;
  private @Nullable Long openLast; // cached by last()

  private record Segment(Path file, long first, @Nullable Long last, long bytes) {}

  private RaftLogFiles(Path directory, List<Segment> segments) {
    this.directory = directory;
    this.segments = segments;
  }

  /** Lists the segments in {@code directory}, which need not exist. */
  public static RaftLogFiles scan(Path directory) throws IOException {
    List<Segment> segments = new ArrayList<>();
    if (Files.isDirectory(directory)) {
      try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "log_*")) {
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
    return new RaftLogFiles(directory, segments);
  }

  /** Returns a log without entries, as for the store of a snapshot. */
  static RaftLogFiles none() {
    return new RaftLogFiles(Path.of(""), List.of());
  }

  private static long size(Path file) throws IOException {
    try {
      return Files.size(file);
    } catch (NoSuchFileException e) {
      return 0; // a running node has just closed or purged the segment
    }
  }

  /**
   * Looks for a torn write at the end of the open segment, which {@link #last} then ignores.
   *
   * @throws IOException if the segment has other damage
   */
  public void inspectTail() throws IOException {
    for (Segment segment : segments) {
      TornTailRepair.Tear found =
          segment.last() == null
              ? TornTailRepair.find(segment.file(), ENTRY_BYTES_MAX.getSizeInt()).orElse(null)
              : null;
      if (found != null) {
        tear = found;
        openLast = segment.first() - 1 + found.entries();
      }
    }
  }

  /** Truncates the torn write that {@link #inspectTail} found, if any. */
  public void repairTail() throws IOException {
    if (tear != null) {
      tear.truncate();
    }
  }

  /**
   * Deletes a damaged closed segment that the store covers, with all older ones. The newest segment
   * stays, because an empty log counts as lost.
   *
   * @param flushed the last entry that the store has on disk
   * @return the damage, if there was any
   */
  public Optional<String> deleteDamagedSegments(long flushed) throws IOException {
    for (int i = segments.size() - 2; i >= 0; i--) {
      Segment segment = segments.get(i);
      Long last = segment.last();
      Optional<String> damage =
          last != null && last <= flushed
              ? new RaftLogFiles(directory, List.of(segment)).read(segment.first(), entry -> {})
              : Optional.empty();
      if (damage.isPresent()) {
        deleteThrough(segment.first());
        return damage;
      }
    }
    return Optional.empty();
  }

  /** Returns whether there is no segment. An open segment without entries counts as one. */
  public boolean isEmpty() {
    return segments.isEmpty();
  }

  public boolean hasVote() {
    return Files.exists(directory.resolve("raft-meta"));
  }

  /** Returns the first index, or -1 if there is no segment. */
  public long first() {
    return segments.isEmpty() ? -1 : segments.get(0).first();
  }

  /**
   * Returns the last index, or {@code first() - 1} if there is no entry. Reads the open segment
   * once, as Ratis would, so a torn tail does not count.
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

  /** Returns the term of an entry, or empty if the log lacks it. Reads the entry's segment. */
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
   * Passes each entry from {@code from} on to the consumer. Stops at the first damage, which a
   * crashed machine may have left, and returns its description.
   */
  Optional<String> read(long from, Consumer<LogEntryProto> consumer) {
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
                    consumer.accept(entry);
                  }
                });
      } catch (IOException | RuntimeException e) { // Ratis also reports damage by failed assertions
        return Optional.of(segment.file().getFileName() + ": " + e.getMessage());
      }
      if (last != null && next[0] != last + 1) {
        return Optional.of(
            "%s: the segment ends before entry %s (expected entries up to %s)"
                .formatted(segment.file().getFileName(), next[0], last));
      }
    }
    return Optional.empty();
  }

  private static final class OutOfOrderException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    OutOfOrderException(long expected, long actual) {
      super("entry " + actual + " is out of order (expected " + expected + ")");
    }
  }

  private static int read(Path file, Consumer<LogEntryProto> consumer) throws IOException {
    LogSegmentPath segment = LogSegmentPath.matchLogSegment(file);
    return segment == null
        ? 0
        : LogSegment.readSegmentFile(
            file.toFile(),
            segment.getStartEnd(),
            ENTRY_BYTES_MAX,
            CorruptionPolicy.EXCEPTION,
            null,
            consumer);
  }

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
    if (deletable >= 0) {
      deleteThrough(deletable);
    }
  }

  private void deleteThrough(long deletable) throws IOException {
    // Ratis does not fsync the rename of raft-meta.conf, which replaces the deleted configuration
    // entries.
    DurableFiles.sync(directory);
    List<Segment> old = segments.stream().filter(each -> each.first() <= deletable).toList();
    for (Segment segment : old) {
      Files.delete(segment.file());
    }
    DurableFiles.sync(directory);
    segments.subList(0, old.size()).clear();
  }

  /**
   * Deletes all segments durably and keeps term and vote. Only for a log that the store does not
   * need: Ratis would drop the closed segments itself, but fails on the open one.
   */
  public void drop() throws IOException {
    // Newest first, so that a crash leaves a shorter log instead of a gap.
    for (int i = segments.size() - 1; i >= 0; i--) {
      Files.delete(segments.get(i).file());
    }
    DurableFiles.sync(directory);
  }
}

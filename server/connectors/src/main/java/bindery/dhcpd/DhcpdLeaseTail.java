package bindery.dhcpd;

import bindery.dhcpd.Declaration.State;
import bindery.feeder.FeedEntry;
import bindery.feeder.FileIdentity;
import bindery.feeder.FilePosition;
import bindery.feeder.tail.GapException;
import bindery.feeder.tail.IdentifiedFile;
import bindery.feeder.tail.LeaseJournal;
import bindery.feeder.tail.OverwriteDetector;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Tails an ISC dhcpd lease file across rewrites, returning each declaration once and in order.
 *
 * <p>At startup and once an hour, dhcpd writes all leases to a new file and keeps the old one as
 * {@code FILE~}. The tail checks for a new file before it reads the open one to its end, because
 * only then has dhcpd stopped writing to it. The new file is accepted as the successor if the
 * previous one is now {@code FILE~}; anything else is a gap. It is read from the start, which
 * repeats known leases. A file that is truncated or overwritten in place is also a gap.
 *
 * <p>Each rewrite begins with the server's DUID, if dhcpd has one. A starting dhcpd writes the DUID
 * again after the rewrite. That distinguishes a start from the hourly rewrite.
 *
 * <p>Holds one declaration and two open files. Not thread-safe; the caller closes it.
 */
final class DhcpdLeaseTail implements LeaseJournal.Tail {
  private final Path base;
  private final Duration interval;
  private final LongSupplier nanoClock;
  private OpenFile current;
  private @Nullable OpenFile next; // read after the current file
  private final long sizeAtOpen;
  private final Listener listener;
  private Iterator<FeedEntry> additions = Collections.emptyIterator();
  private boolean isListenerDue = true;
  private boolean hasReachedEnd; // of the file and of the first additions
  private long rotations;
  private long lastSeenNanos;
  private long lastPollNanos;

  /** Adds to the lease file what dhcpd does not write there. */
  interface Listener {
    /**
     * Called at the end of the file: the first time, and after each start of dhcpd.
     *
     * @param start when dhcpd has started; empty if the current file is not from a start
     * @param isRestart whether the tail has also read the file from before that start
     * @return the entries that the tail returns next
     */
    List<FeedEntry> onEndOfFile(Optional<Instant> start, boolean isRestart) throws IOException;
  }

  private DhcpdLeaseTail(
      Path base, Duration interval, LongSupplier nanoClock, Listener listener, OpenFile current)
      throws IOException {
    this.listener = listener;
    this.base = base;
    this.interval = interval;
    this.nanoClock = nanoClock;
    this.current = current;
    sizeAtOpen = current.channel.size();
    lastSeenNanos = nanoClock.getAsLong();
    lastPollNanos = lastSeenNanos;
  }

  static DhcpdLeaseTail open(
      Path base, Duration interval, LongSupplier nanoClock, Listener listener) throws IOException {
    return new DhcpdLeaseTail(base, interval, nanoClock, listener, OpenFile.open(base));
  }

  static DhcpdLeaseTail resume(
      Path base,
      FilePosition position,
      Duration interval,
      LongSupplier nanoClock,
      Listener listener)
      throws IOException, GapException {
    for (Path path : new Path[] {base, backupPath(base)}) {
      if (FileIdentity.find(path).equals(Optional.of(position.file()))) {
        OpenFile file = OpenFile.open(path);
        boolean isResumed = false;
        try {
          isResumed = file.identity.equals(position.file()) && file.resumeFrom(position);
        } finally {
          if (!isResumed) {
            file.close();
          }
        }
        if (isResumed) {
          return new DhcpdLeaseTail(base, interval, nanoClock, listener, file);
        }
      }
    }
    throw new GapException(
        String.format(
            "%s: cannot resume, because neither this file nor %s contains the entry last"
                + " read (%s of %s); dhcpd has rewritten the file more than once since, or the"
                + " file was replaced",
            base, backupPath(base).getFileName(), position, position.file()));
  }

  /**
   * Returns true if neither the file nor its backup has this entry, and the older of them has no
   * grant from after {@code readAt}. Otherwise dhcpd may have dropped the entry in a rewrite.
   *
   * <p>The files' metadata proves nothing: a rewrite can reuse an inode number, and Debian's init
   * script touches the file.
   */
  static boolean hasLost(Path base, FilePosition lastRead, Instant readAt) throws IOException {
    boolean hasLaterGrant = true; // without any file, nothing is known
    for (Path path : List.of(base, backupPath(base))) {
      try (OpenFile file = OpenFile.open(path)) {
        hasLaterGrant = false;
        for (FeedEntry entry = file.next(); entry != null; entry = file.next()) {
          if (file.position != null && file.position.rowCrc() == lastRead.rowCrc()) {
            return false;
          }
          hasLaterGrant |=
              entry instanceof FeedEntry.Update update
                  && update.exchange().getCltt() > readAt.getEpochSecond();
        }
      } catch (NoSuchFileException e) {
        // Only a rewrite creates the backup.
      }
    }
    return !hasLaterGrant;
  }

  static Path backupPath(Path base) {
    return base.resolveSibling(base.getFileName() + "~");
  }

  @Override
  public @Nullable FeedEntry next() throws IOException, GapException {
    pollIfDue();
    FeedEntry entry = additions.hasNext() ? additions.next() : nextInFiles();
    if (entry == null && isListenerDue) {
      Optional<Instant> start = findStart();
      additions = listener.onEndOfFile(start, start.isPresent() && rotations > 0).iterator();
      isListenerDue = false;
      entry = additions.hasNext() ? additions.next() : null;
    }
    hasReachedEnd |= entry == null;
    return entry;
  }

  // The rewrite has linked the backup, which sets its change time. Java cannot read a birth time.
  private Optional<Instant> findStart() throws IOException {
    try {
      Instant rewritten = DhcpdConfig.changeTime(backupPath(base));
      boolean isLatest = FileIdentity.find(base).equals(Optional.of(current.identity));
      return current.isFromStart() && isLatest ? Optional.of(rewritten) : Optional.empty();
    } catch (NoSuchFileException e) {
      return Optional.empty();
    }
  }

  private @Nullable FeedEntry nextInFile() throws IOException {
    boolean wasFromStart = current.isFromStart();
    FeedEntry entry = current.next();
    isListenerDue |= current.isFromStart() && !wasFromStart;
    return entry;
  }

  private @Nullable FeedEntry nextInFiles() throws IOException {
    FeedEntry entry = nextInFile();
    while (entry == null && next != null) {
      OpenFile finished = current;
      next.followsFileWithDuid = finished.serverDuids > 0;
      current = next;
      next = null;
      rotations++;
      finished.close();
      entry = nextInFile();
    }
    return entry;
  }

  @Override
  public void pollIfDue() throws IOException, GapException {
    long now = nanoClock.getAsLong();
    if (now - lastPollNanos < interval.toNanos()) {
      return;
    }
    lastPollNanos = now;
    Optional<String> modification = current.detectModification();
    if (modification.isPresent()) {
      throw new GapException(base + ": " + modification.get() + " (expected dhcpd to only append)");
    }
    OpenFile last = next == null ? current : next;
    Optional<FileIdentity> identityAtPath = FileIdentity.find(base);
    if (identityAtPath.isEmpty() || identityAtPath.get().equals(last.identity)) {
      lastSeenNanos = identityAtPath.isEmpty() ? lastSeenNanos : now;
      return;
    }
    OpenFile found;
    try {
      found = OpenFile.open(base);
    } catch (NoSuchFileException e) {
      return; // rewritten again; the next poll handles it
    }
    if (next != null || !FileIdentity.find(backupPath(base)).equals(Optional.of(last.identity))) {
      found.close();
      throw new GapException(
          base
              + ": entries may have been missed, because the file was replaced and the previous"
              + " file is not "
              + backupPath(base).getFileName()
              + " (expected at most one rewrite by dhcpd at a time)");
    }
    next = found;
    lastSeenNanos = now;
  }

  @Override
  public Optional<FilePosition> position() {
    return Optional.ofNullable(current.position);
  }

  @Override
  public boolean hasReadInitialContent() {
    return hasReachedEnd
        && (rotations > 0 || Math.max(current.offset, current.exhaustedSize) >= sizeAtOpen);
  }

  @Override
  public boolean hasHeader() {
    return current.converter.isRecognized();
  }

  @Override
  public long unreadBytes() throws IOException {
    long waiting = next == null ? 0 : next.channel.size();
    return Math.max(0, current.channel.size() - Math.max(current.offset, current.whitespaceEnd))
        + waiting;
  }

  @Override
  public long fileNumber() {
    return rotations;
  }

  @Override
  public boolean isCleanedUp(long fileNumber) {
    return rotations > fileNumber;
  }

  @Override
  public Duration missingFor() {
    return Duration.ofNanos(Math.max(0, lastPollNanos - lastSeenNanos));
  }

  @Override
  public void close() throws IOException {
    current.close();
    if (next != null) {
      next.close();
    }
  }

  /** Reads one file through an open descriptor, so that renames do not affect it. */
  private static final class OpenFile implements Closeable {
    private final FileChannel channel;
    private final FileIdentity identity;
    private final DeclarationConverter converter;
    private final OverwriteDetector overwrites;
    private OverwriteDetector.@Nullable Entry lastDeclaration; // also one that has no lease
    private long offset; // after the last complete declaration and trailing whitespace
    private long line = 1;
    private long whitespaceEnd; // end of the whitespace after the offset
    // file size at which no complete declaration followed the offset
    private long exhaustedSize = -1;
    private @Nullable DhcpdTokenizer tokenizer; // null if it must be recreated
    private @Nullable FilePosition position;
    private int serverDuids; // the number of such declarations
    private boolean followsFileWithDuid = true; // also if that is unknown

    private OpenFile(Path path, FileChannel channel, FileIdentity identity) {
      this.channel = channel;
      this.identity = identity;
      converter = new DeclarationConverter(path.toString());
      overwrites = new OverwriteDetector(channel);
    }

    static OpenFile open(Path path) throws IOException {
      IdentifiedFile opened = IdentifiedFile.open(path);
      return new OpenFile(path, opened.channel(), opened.identity());
    }

    /** Returns whether the part read so far shows that dhcpd has written the file at its start. */
    boolean isFromStart() {
      return serverDuids > (followsFileWithDuid ? 1 : 0);
    }

    boolean resumeFrom(FilePosition from) throws IOException {
      // Read from the start, because the header gives the byte order.
      while (offset < from.offset() && next() != null) {
        if (position != null && position.offset() == from.offset()) {
          break;
        }
      }
      return from.equals(position);
    }

    @Nullable FeedEntry next() throws IOException {
      long size = channel.size();
      if (size == exhaustedSize || size <= offset) {
        return null;
      }
      if (tokenizer == null) {
        channel.position(offset);
        tokenizer = new DhcpdTokenizer(Channels.newInputStream(channel), offset, line);
        converter.begin(tokenizer);
      }
      while (true) {
        tokenizer.mark();
        Declaration declaration = Declaration.read(tokenizer);
        FeedEntry entry = declaration == null ? null : converter.convert(declaration);
        if (declaration == null || declaration.state() == State.UNFINISHED) {
          whitespaceEnd = declaration == null ? tokenizer.offset() : whitespaceEnd;
          tokenizer = null; // end of file: resume from the offset when more is appended
          exhaustedSize = size;
          return null;
        }
        offset = tokenizer.offset();
        line = tokenizer.line();
        serverDuids += declaration.name().equals("server-duid") ? 1 : 0;
        lastDeclaration =
            new OverwriteDetector.Entry(
                offset,
                declaration.lastLine(),
                tokenizer.bytesSinceMark(),
                tokenizer.crcSinceMark());
        if (entry != null) {
          position =
              new FilePosition(
                  identity,
                  offset,
                  Math.max(2, declaration.lastLine()),
                  Math.min(tokenizer.bytesSinceMark(), offset - 1),
                  tokenizer.crcSinceMark());
          return entry;
        }
      }
    }

    /** Returns how the file was truncated or overwritten, or empty if it has only grown. */
    Optional<String> detectModification() throws IOException {
      if (channel.size() < offset) {
        return Optional.of("the file was truncated after it was read");
      }
      if (lastDeclaration == null) {
        return Optional.empty();
      }
      return overwrites
          .findChanged(lastDeclaration)
          .map(
              changed ->
                  "the declaration that ends on line %s has changed since it was read"
                      .formatted(changed.line()));
    }

    @Override
    public void close() throws IOException {
      channel.close();
    }
  }
}

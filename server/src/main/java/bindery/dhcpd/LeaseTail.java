package bindery.dhcpd;

import bindery.dhcpd.Declaration.State;
import bindery.feeder.FeedEntry;
import bindery.feeder.FileIdentity;
import bindery.feeder.FilePosition;
import bindery.feeder.GapException;
import bindery.feeder.IdentifiedFile;
import bindery.feeder.Journal;
import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The declarations of a lease file as dhcpd appends them, each once and in order.
 *
 * <p>Once an hour, and at its start, dhcpd writes all that it holds to a new file, keeps the old
 * one as {@code FILE~}, and goes on with the new one. So whether the name leads to another file is
 * looked at before what is open is read to its end: by then dhcpd writes no more to it. The new one
 * is read from its beginning, which tells again what is known already; it counts as the successor
 * if the one before is {@code FILE~}. Anything else is a gap.
 *
 * <p>Memory: one declaration and two open files. One thread; closed by who opened it.
 */
final class LeaseTail implements Journal.Tail {
  private final Path base;
  private final Duration interval;
  private final LongSupplier nanoClock;
  private Open current;
  private @Nullable Open next; // seen at the name, read once the current one is
  private final long sizeAtOpening;
  private long files;
  private long seenNanos; // when the last of the files was seen at the name
  private long lookedNanos;

  private LeaseTail(Path base, Duration interval, LongSupplier nanoClock, Open current)
      throws IOException {
    this.base = base;
    this.interval = interval;
    this.nanoClock = nanoClock;
    this.current = current;
    sizeAtOpening = current.channel.size();
    seenNanos = nanoClock.getAsLong();
    lookedNanos = seenNanos;
  }

  /** Begins with all that the file holds. Throws as {@link Journal#open}. */
  static LeaseTail open(Path base, Duration interval, LongSupplier nanoClock) throws IOException {
    return new LeaseTail(base, interval, nanoClock, Open.of(base));
  }

  /** Goes on behind a declaration. Throws as {@link Journal#from}. */
  static LeaseTail from(Path base, FilePosition position, Duration interval, LongSupplier nanoClock)
      throws IOException, GapException {
    for (Path path : new Path[] {base, before(base)}) {
      if (FileIdentity.find(path).equals(Optional.of(position.file()))) {
        Open file = Open.of(path);
        boolean isThere = false;
        try {
          isThere = file.identity.equals(position.file()) && file.goOnFrom(position);
        } finally {
          if (!isThere) {
            file.close();
          }
        }
        if (isThere) {
          return new LeaseTail(base, interval, nanoClock, file);
        }
      }
    }
    throw new GapException(
        base
            + ": neither it nor its "
            + before(base).getFileName()
            + " holds what was read last, at "
            + position
            + " of "
            + position.file()
            + " (expected one of them; dhcpd wrote it anew more than once, or it was replaced)");
  }

  private static Path before(Path base) {
    return base.resolveSibling(base.getFileName() + "~");
  }

  @Override
  public @Nullable FeedEntry next() throws IOException, GapException {
    lookIfDue();
    FeedEntry entry = current.next();
    while (entry == null && next != null) {
      Open read = current;
      current = next;
      next = null;
      files++;
      read.close();
      entry = current.next();
    }
    return entry;
  }

  @Override
  public void lookIfDue() throws IOException, GapException {
    long now = nanoClock.getAsLong();
    if (now - lookedNanos < interval.toNanos()) {
      return;
    }
    lookedNanos = now;
    if (current.channel.size() < current.offset) {
      throw new GapException(
          base + ": has fewer octets than were read of it (expected dhcpd to append)");
    }
    Open last = next == null ? current : next;
    Optional<FileIdentity> there = FileIdentity.find(base);
    if (there.isEmpty() || there.get().equals(last.identity)) {
      seenNanos = there.isEmpty() ? seenNanos : now;
      return;
    }
    Open found;
    try {
      found = Open.of(base);
    } catch (NoSuchFileException e) {
      return; // written anew meanwhile: the next look decides
    }
    if (next != null || !FileIdentity.find(before(base)).equals(Optional.of(last.identity))) {
      found.close();
      throw new GapException(
          base
              + ": is another file than before, which is not kept as "
              + before(base).getFileName()
              + " (expected dhcpd to have written it anew once)");
    }
    next = found;
    seenNanos = now;
  }

  @Override
  public Optional<FilePosition> position() {
    return Optional.ofNullable(current.position);
  }

  @Override
  public boolean isThroughOpening() {
    return files > 0 || Math.max(current.offset, current.triedSize) >= sizeAtOpening;
  }

  @Override
  public boolean isBegun() {
    return current.meaning.isRecognized();
  }

  @Override
  public long behind() throws IOException {
    long waiting = next == null ? 0 : next.channel.size();
    return Math.max(0, current.channel.size() - Math.max(current.offset, current.blankThrough))
        + waiting;
  }

  @Override
  public long fileNumber() {
    return files;
  }

  @Override
  public boolean isCleanedUp(long fileNumber) {
    return files > fileNumber;
  }

  @Override
  public Duration missing() {
    return Duration.ofNanos(Math.max(0, lookedNanos - seenNanos));
  }

  @Override
  public void close() throws IOException {
    current.close();
    if (next != null) {
      next.close();
    }
  }

  /** One open file, whatever becomes of its name. */
  private static final class Open {
    private final FileChannel channel;
    private final FileIdentity identity;
    private final Meaning meaning;
    private long offset; // behind the last whole declaration, and the blanks after it
    private long line = 1;
    private long blankThrough; // from the offset on
    private long triedSize = -1; // in which nothing whole stood behind the offset
    private @Nullable Tokens tokens; // null where they have to begin anew
    private @Nullable FilePosition position;

    private Open(Path path, FileChannel channel, FileIdentity identity) {
      this.channel = channel;
      this.identity = identity;
      meaning = new Meaning(path.toString());
    }

    static Open of(Path path) throws IOException {
      IdentifiedFile opened = IdentifiedFile.open(path);
      return new Open(path, opened.channel(), opened.identity());
    }

    boolean goOnFrom(FilePosition from) throws IOException {
      // What stands in front of the leases says how to read them.
      while (offset < from.offset() && next() != null) {
        if (position != null && position.offset() == from.offset()) {
          break;
        }
      }
      return from.equals(position);
    }

    @Nullable FeedEntry next() throws IOException {
      long size = channel.size();
      if (size == triedSize || size <= offset) {
        return null;
      }
      if (tokens == null) {
        channel.position(offset);
        tokens = new Tokens(Channels.newInputStream(channel), offset, line);
        meaning.begin(tokens);
      }
      while (true) {
        tokens.mark();
        Declaration declaration = Declaration.read(tokens);
        FeedEntry entry = declaration == null ? null : meaning.of(declaration);
        if (declaration == null || declaration.state() == State.UNFINISHED) {
          blankThrough = declaration == null ? tokens.offset() : blankThrough;
          tokens = null; // the stream has ended: what is appended is read from the offset on
          triedSize = size;
          return null;
        }
        offset = tokens.offset();
        line = tokens.line();
        if (entry != null) {
          position =
              new FilePosition(
                  identity,
                  offset,
                  Math.max(2, declaration.lastLine()),
                  Math.min(tokens.bytesSinceMark(), offset - 1),
                  tokens.crcSinceMark());
          return entry;
        }
      }
    }

    void close() throws IOException {
      channel.close();
    }
  }
}

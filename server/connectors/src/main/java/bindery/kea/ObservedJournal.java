package bindery.kea;

import bindery.feeder.FeedEntry;
import bindery.feeder.FilePosition;
import bindery.feeder.tail.GapException;
import bindery.feeder.tail.LeaseJournal;
import bindery.v1.Exchange;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Shows each exchange that is read from a journal to a listener, which must not block. */
record ObservedJournal(LeaseJournal journal, Consumer<Exchange> listener) implements LeaseJournal {
  @Override
  public void check() throws IOException {
    journal.check();
  }

  @Override
  public boolean marksLastEntries() {
    return journal.marksLastEntries();
  }

  @Override
  public Tail open() throws IOException {
    return new ObservedTail(journal.open(), listener);
  }

  @Override
  public Tail resume(FilePosition position) throws IOException, GapException {
    return new ObservedTail(journal.resume(position), listener);
  }

  @Override
  public boolean hasLost(FilePosition entry, Instant readAt, boolean hasCrashed)
      throws IOException {
    return journal.hasLost(entry, readAt, hasCrashed);
  }

  private record ObservedTail(Tail tail, Consumer<Exchange> listener) implements Tail {
    @Override
    public @Nullable FeedEntry next() throws IOException, GapException {
      FeedEntry entry = tail.next();
      if (entry instanceof FeedEntry.Update update) {
        listener.accept(update.exchange());
      }
      return entry;
    }

    @Override
    public void pollIfDue() throws IOException, GapException {
      tail.pollIfDue();
    }

    @Override
    public Optional<FilePosition> position() {
      return tail.position();
    }

    @Override
    public boolean hasReadInitialContent() {
      return tail.hasReadInitialContent();
    }

    @Override
    public boolean hasHeader() throws IOException, GapException {
      return tail.hasHeader();
    }

    @Override
    public long unreadBytes() throws IOException {
      return tail.unreadBytes();
    }

    @Override
    public long fileNumber() {
      return tail.fileNumber();
    }

    @Override
    public boolean isCleanedUp(long fileNumber) throws IOException {
      return tail.isCleanedUp(fileNumber);
    }

    @Override
    public Duration missingFor() {
      return tail.missingFor();
    }

    @Override
    public void close() throws IOException {
      tail.close();
    }
  }
}

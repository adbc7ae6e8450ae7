package bindery.kea;

import bindery.feeder.FeedEntry;
import bindery.feeder.FeedEntry.LineRange;
import bindery.feeder.FeedEntry.Malformed;
import bindery.feeder.FeedEntry.Update;
import bindery.feeder.FilePosition;
import bindery.feeder.tail.GapException;
import bindery.feeder.tail.LeaseJournal;
import bindery.kea.config.KeaConfigMonitor;
import bindery.kea.csv.JoinedAddress;
import bindery.model.Ipv6Address;
import bindery.v1.Exchange;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Compares each exchange of a journal with Kea's configuration. It shows the exchange to the
 * monitor, and reports a lease with a {@link JoinedAddress} as malformed.
 */
record ObservedJournal(LeaseJournal journal, KeaConfigMonitor monitor) implements LeaseJournal {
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
    return new ObservedTail(journal.open(), monitor);
  }

  @Override
  public Tail resume(FilePosition position) throws IOException, GapException {
    return new ObservedTail(journal.resume(position), monitor);
  }

  @Override
  public boolean hasLost(FilePosition entry, Instant readAt, boolean hasCrashed)
      throws IOException {
    return journal.hasLost(entry, readAt, hasCrashed);
  }

  private static final class ObservedTail implements Tail {
    private final Tail tail;
    private final KeaConfigMonitor monitor;
    private @Nullable Update rest; // the other lease of an exchange with a joined address

    ObservedTail(Tail tail, KeaConfigMonitor monitor) {
      this.tail = tail;
      this.monitor = monitor;
    }

    @Override
    public @Nullable FeedEntry next() throws IOException, GapException {
      FeedEntry entry = rest == null ? tail.next() : rest;
      rest = null;
      if (entry instanceof Update update) {
        monitor.onExchange(update.exchange());
        return withoutJoinedAddress(update);
      }
      return entry;
    }

    // Kea loads such a row as a lease of its own, so feeding the second address could later undo a
    // change of the real lease.
    private FeedEntry withoutJoinedAddress(Update update) {
      Exchange exchange = update.exchange();
      for (int i = 0; i < exchange.getLeasesCount(); i++) {
        byte[] bytes = exchange.getLeases(i).getAddress().toByteArray();
        if (JoinedAddress.isJoined(bytes, () -> monitor.rangesOf(exchange.getSubnetId()))) {
          LineRange line = LineRange.of(update.lines().name(), update.lines().first());
          if (exchange.getLeasesCount() > 1) {
            rest = new Update(line, exchange.toBuilder().removeLeases(i).build());
          }
          String address = Ipv6Address.of(bytes).toString();
          return new Malformed(
              line,
              address,
              "address: %s begins with a part of another row, as after a full disk (expected an address or prefix of subnet %s)"
                  .formatted(address, exchange.getSubnetId()));
        }
      }
      return update;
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

package bindery.dhcpd;

import bindery.feeder.FilePosition;
import bindery.feeder.tail.GapException;
import bindery.feeder.tail.LeaseJournal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.function.LongSupplier;

/** Opens an ISC dhcpd lease file for tailing. */
public final class DhcpdLeaseJournal implements LeaseJournal {
  private final Path file;
  private final Duration pollInterval;
  private final LongSupplier nanoClock;

  public DhcpdLeaseJournal(Path file, Duration pollInterval, LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
    this.file = file;
    this.pollInterval = pollInterval;
  }

  @Override
  public void check() throws IOException {
    if (Files.exists(file)) {
      DhcpdLeaseFileReader.open(file).close();
    }
  }

  @Override
  public Tail open() throws IOException {
    return DhcpdLeaseTail.open(file, pollInterval, nanoClock);
  }

  @Override
  public Tail resume(FilePosition position) throws IOException, GapException {
    return DhcpdLeaseTail.resume(file, position, pollInterval, nanoClock);
  }

  // dhcpd syncs its file before it replies, and each rewrite can reuse an inode number.
  @Override
  public boolean hasLost(FilePosition entry, Instant readAt, boolean hasCrashed) {
    return false;
  }
}

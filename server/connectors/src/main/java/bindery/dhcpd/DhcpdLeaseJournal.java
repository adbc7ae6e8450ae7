package bindery.dhcpd;

import bindery.feeder.FilePosition;
import bindery.feeder.tail.GapException;
import bindery.feeder.tail.LeaseJournal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** Opens an ISC dhcpd lease file for tailing. */
public final class DhcpdLeaseJournal implements LeaseJournal {
  private final Path file;
  private final Duration pollInterval;

  public DhcpdLeaseJournal(Path file, Duration pollInterval) {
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
    return DhcpdLeaseTail.open(file, pollInterval, System::nanoTime);
  }

  @Override
  public Tail resume(FilePosition position) throws IOException, GapException {
    return DhcpdLeaseTail.resume(file, position, pollInterval, System::nanoTime);
  }
}

package bindery.dhcpd;

import bindery.feeder.FilePosition;
import bindery.feeder.GapException;
import bindery.feeder.Journal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/** The lease file of an ISC dhcpd, which appends to it and writes it anew from time to time. */
public final class LeaseJournal implements Journal {
  private final Path file;
  private final Duration interval;

  /**
   * Of that file.
   *
   * @param interval between looks at its name
   */
  public LeaseJournal(Path file, Duration interval) {
    this.file = file;
    this.interval = interval;
  }

  @Override
  public void check() throws IOException {
    if (Files.exists(file)) {
      LeaseFileReader.open(file).close();
    }
  }

  @Override
  public Tail open() throws IOException {
    return LeaseTail.open(file, interval, System::nanoTime);
  }

  @Override
  public Tail from(FilePosition position) throws IOException, GapException {
    return LeaseTail.from(file, position, interval, System::nanoTime);
  }
}

package bindery.deploy.testbed.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Keeps the true time of a test, which can skip ahead, and a wall clock for each simulated host.
 * Monotonic clocks, and so all timeouts, keep their normal speed. Times are seconds since 1970. Not
 * thread-safe.
 */
public final class SimulatedTime {
  private final List<HostClock> clocks = new ArrayList<>();
  private long skippedSeconds;

  /** A wall clock that shows the true time plus an error. */
  public final class HostClock {
    private final Path file;
    private long errorSeconds;

    private HostClock(Path file) {
      this.file = file;
    }

    public long now() {
      return SimulatedTime.this.now() + errorSeconds;
    }

    /** Sets how far this clock is ahead of the true time. Running processes see it at once. */
    public void setError(Duration error) throws IOException {
      errorSeconds = error.toSeconds();
      write();
    }

    public boolean isRight() {
      return errorSeconds == 0;
    }

    /** Returns a new map with the variables that make a process use this clock. */
    public Map<String, String> environment() {
      Map<String, String> environment = new HashMap<>();
      FakeTimeClock.attach(environment, file);
      environment.put("FAKETIME_NO_CACHE", "1");
      return environment;
    }

    private void write() throws IOException {
      Path next = file.resolveSibling(file.getFileName() + ".new");
      Files.writeString(next, "%+d\n".formatted(skippedSeconds + errorSeconds));
      Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    }
  }

  /** Creates a clock without an error, which keeps its offset in the given file. */
  public HostClock newClock(Path file) throws IOException {
    HostClock clock = new HostClock(file);
    clock.write();
    clocks.add(clock);
    return clock;
  }

  public long now() {
    return Instant.now().getEpochSecond() + skippedSeconds;
  }

  /** Advances the true time and every clock. */
  public void skip(Duration duration) throws IOException {
    skippedSeconds += duration.toSeconds();
    for (HostClock clock : clocks) {
      clock.write();
    }
  }
}

package bindery.kea.ha.state;

import java.time.Duration;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Tracks whether the feeder refuses Kea's commands because of a wrong password. Thread-safe. */
public final class RefusedPassword {
  // An idle Kea sends nothing that would show a correction.
  private static final Duration MEMORY = Duration.ofMinutes(5);

  private final LongSupplier nanoClock;
  private volatile @Nullable Long refusedNanos;

  RefusedPassword(LongSupplier nanoClock) {
    this.nanoClock = nanoClock;
  }

  /** Records the check of a command that has Kea's user name. */
  public void record(boolean isAccepted) {
    refusedNanos = isAccepted ? null : nanoClock.getAsLong();
  }

  /** Returns whether the last such command was refused, within the last few minutes. */
  public boolean isCurrent() {
    Long refused = refusedNanos;
    return refused != null && nanoClock.getAsLong() - refused < MEMORY.toNanos();
  }
}

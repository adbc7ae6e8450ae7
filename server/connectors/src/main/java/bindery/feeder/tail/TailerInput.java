package bindery.feeder.tail;

import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Holds the lease file that a tailer reads, and the one to which it must switch. Any thread may
 * request a switch. Only the tailer's thread makes it, so a session never mixes two files.
 */
final class TailerInput {
  private final AtomicReference<@Nullable Switch> requested = new AtomicReference<>();
  private volatile Path file;
  private volatile LeaseJournal journal;

  /** See {@link LeaseFileTailer#switchTo}. */
  record Switch(Path file, LeaseJournal journal, Optional<String> loss) {}

  TailerInput(Path file, LeaseJournal journal) {
    this.file = file;
    this.journal = journal;
  }

  Path file() {
    return file;
  }

  LeaseJournal journal() {
    return journal;
  }

  void request(Switch next) {
    requested.set(next);
  }

  /** Makes the requested switch, and returns it; empty if there is none. */
  Optional<Switch> switchIfRequested() {
    Switch next = requested.getAndSet(null);
    if (next != null) {
      file = next.file();
      journal = next.journal();
    }
    return Optional.ofNullable(next);
  }
}

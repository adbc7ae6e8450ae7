package bindery.raft.storage;

import bindery.base.DurableFiles;
import bindery.peer.v1.StoreState;
import bindery.store.model.StoreDamagedException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Records across a restart what is wrong with the store, and how often it was replaced.
 *
 * <pre>
 * DATA/damaged-reason   the {@link Fault}, until the store is replaced or passes a scrub
 * DATA/repair-copy/     a verified copy of another member's store, which is not in use yet
 * DATA/damaged          requests a new store at the next start; names the leader if the log is wrong too
 * DATA/damaged-store/   the last store that was replaced
 * DATA/repairs          the time of each recent repair, in seconds since 1970, one on each line
 * </pre>
 */
public final class StoreRepair {
  private static final int REPAIRS_MAX = 2;
  private static final Duration WINDOW = Duration.ofDays(30);

  private final DataDirectory directory;

  /** Describes what is wrong with the store. */
  public record Fault(StoreState state, String reason) {
    public static final Fault NONE = new Fault(StoreState.INTACT, "");

    public static Fault of(StoreDamagedException damage) {
      return new Fault(StoreState.DAMAGED, String.valueOf(damage.getMessage()));
    }

    public boolean isWorseThan(Fault other) {
      return state.getNumber() > other.state.getNumber();
    }
  }

  public StoreRepair(DataDirectory directory) {
    this.directory = directory;
  }

  public Path requestFile() {
    return directory.path().resolve("damaged");
  }

  public Path replacedStore() {
    return directory.path().resolve("damaged-store");
  }

  public Path copy() {
    return directory.path().resolve("repair-copy");
  }

  private Path faultFile() {
    return directory.path().resolve("damaged-reason");
  }

  /** Returns the recorded fault. A record that cannot be parsed counts as damage. */
  public Fault fault() throws IOException {
    if (!Files.exists(faultFile())) {
      return Fault.NONE;
    }
    String text = new String(Files.readAllBytes(faultFile()), StandardCharsets.UTF_8);
    return Stream.of(StoreState.DAMAGED, StoreState.DIFFERING, StoreState.DIVERGED)
        .filter(state -> text.startsWith(state.name()))
        .map(state -> new Fault(state, text.substring(state.name().length()).strip()))
        .findFirst()
        .orElse(new Fault(StoreState.DAMAGED, "corrupt file " + faultFile()));
  }

  /** Records a fault, unless the recorded one is at least as bad. */
  public void recordFault(Fault fault) throws IOException {
    if (fault.isWorseThan(fault())) {
      DurableFiles.write(faultFile(), fault.state().name() + " " + fault.reason() + "\n");
    }
  }

  public void clearFault() throws IOException {
    Files.deleteIfExists(faultFile());
  }

  private Path repairsFile() {
    return directory.path().resolve("repairs");
  }

  /** Requests a new store at the next start. */
  public void requestStore() throws IOException {
    if (!Files.exists(requestFile())) {
      DurableFiles.write(requestFile(), "");
    }
  }

  /** Requests this leader's store, and the removal of a log that contradicts the leader's. */
  public void requestStoreAndLog(String leader) throws IOException {
    DurableFiles.write(requestFile(), leader);
  }

  /** Returns the request, if any: the leader's name, or an empty string if the log is right. */
  public Optional<String> request() throws IOException {
    try {
      return Optional.of(Files.readString(requestFile()).strip());
    } catch (NoSuchFileException e) {
      return Optional.empty();
    }
  }

  /** Returns true if the store was repaired so often that the disk must be at fault. */
  public boolean isRepeated() throws IOException {
    return recentRepairs().size() >= REPAIRS_MAX;
  }

  /** Throws if the store was repaired so often that another repair is not worthwhile. */
  public void checkNotRepeated() throws IOException {
    if (isRepeated()) {
      throw new IOException(
          String.format(
              "the store in %s is damaged again, after %s repairs within %s days; replace the disk"
                  + " and the member (bindery member replace), or delete %s to repair it once more",
              directory.store(), REPAIRS_MAX, WINDOW.toDays(), repairsFile()));
    }
  }

  // The file is on a disk that damages data, so unreadable lines are expected.
  private List<String> recentRepairs() throws IOException {
    long since = Instant.now().minus(WINDOW).getEpochSecond();
    return Files.exists(repairsFile())
        ? Files.readAllLines(repairsFile(), StandardCharsets.ISO_8859_1).stream()
            .filter(line -> line.matches("\\d{1,18}") && Long.parseLong(line) >= since)
            .toList()
        : List.of();
  }

  /** Returns the time of the last recent repair, in seconds since 1970; 0 if there is none. */
  public long lastRepairSeconds() throws IOException {
    return recentRepairs().stream().mapToLong(Long::parseLong).max().orElse(0);
  }

  /** Moves the store aside. Call this only when a verified checkpoint is ready. */
  public void setStoreAside() throws IOException {
    if (Files.exists(directory.store())) {
      DurableFiles.delete(replacedStore());
      DurableFiles.move(directory.store(), replacedStore());
    }
  }

  public void finish() throws IOException {
    List<String> repairs = new ArrayList<>(recentRepairs());
    repairs.add(String.valueOf(Instant.now().getEpochSecond()));
    clearFault();
    Files.delete(requestFile());
    DurableFiles.write(repairsFile(), String.join("\n", repairs) + "\n");
  }
}

package bindery.store.source;

import bindery.base.DurableFiles;
import bindery.store.rocks.RocksDbHandle;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers which links had almost no clients when a host lost its feeder's name at level 11. The
 * last client of such a link may have left, so no warning must wait for a grant there. From level
 * 12 on, the former owner's row lists them instead.
 *
 * <p>The links are counted at the takeover, because a large link looks the same once its leases are
 * purged. No row of level 11 has room for the result. So each node keeps it in a file beside its
 * database, with one line for each guest: its feeder id, and the ids of its small links.
 *
 * <p>Only warnings read the result. A snapshot does not contain the file, so a node that has
 * installed one waits for every link. The apply thread writes; any thread may read.
 */
public final class SmallLinks {
  private static final Logger LOG = LoggerFactory.getLogger(SmallLinks.class);
  private static final String FILE_NAME = "small-links";
  // Ids only grow, so the oldest takeovers are forgotten.
  private static final int GUESTS_MAX = 1_000;

  private final Path file;

  @GuardedBy("this") private final NavigableMap<Integer, List<Integer>> byGuest = new TreeMap<>();

  private SmallLinks(Path file) {
    this.file = file;
    try {
      for (String line : Files.readAllLines(file)) {
        List<Integer> ids = Stream.of(line.split(" ", -1)).map(Integer::valueOf).toList();
        byGuest.put(ids.get(0), ids.subList(1, ids.size()));
      }
    } catch (NoSuchFileException e) {
      // No takeover has had a small link.
    } catch (IOException | NumberFormatException e) {
      logFailure("read", e);
    }
  }

  public static SmallLinks attachedTo(RocksDbHandle database) {
    return database.attachment(
        SmallLinks.class, () -> new SmallLinks(database.directory().resolve(FILE_NAME)));
  }

  /** Returns the ids of the small links of the guest with this feeder id; empty if unknown. */
  public synchronized List<Integer> of(int guest) {
    return byGuest.getOrDefault(guest, List.of());
  }

  /** Replaces a guest's small links. Blocks for an fsync if they change. */
  synchronized void put(int guest, List<Integer> links) {
    if (links.equals(of(guest))) {
      return;
    }
    byGuest.put(guest, List.copyOf(links));
    if (byGuest.size() > GUESTS_MAX) {
      byGuest.pollFirstEntry();
    }
    StringBuilder text = new StringBuilder();
    byGuest.forEach(
        (id, ids) ->
            text.append(
                Stream.concat(Stream.of(id), ids.stream())
                    .map(String::valueOf)
                    .collect(Collectors.joining(" ", "", "\n"))));
    try {
      DurableFiles.write(file, text.toString());
    } catch (IOException e) {
      logFailure("write", e);
    }
  }

  private void logFailure(String action, Exception cause) {
    LOG.warn(
        "event=small_links_failed cannot {} {}: {}; no lease is affected, but stopped-guest may"
            + " stay after a move to another host; check the disk",
        action,
        file,
        cause.toString());
  }
}

package bindery.kea.ha.reconcile;

import bindery.base.BackgroundRunner;
import bindery.kea.config.Cooldown;
import bindery.kea.csv.AppendedLeaseReader;
import bindery.kea.ha.state.HaContext;
import bindery.kea.ha.state.MissedUpdateDetector;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows Kea's lease file, to find the changes for which no update reaches a feeder: an
 * administrator's commands, updates that a packet filter rejects, and the grants of a partner that
 * has no feeder. New rows go to {@link UnreportedRows}, and from there to {@link RowComparer}.
 *
 * <p>The file is optional, and rows may be missed, because a reconciliation finds the same changes
 * later. So no position is stored. Only {@link #close} is thread-safe.
 */
public final class LeaseFileMonitor implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LeaseFileMonitor.class);
  private static final Duration INTERVAL = Duration.ofMillis(200);
  private static final Duration LOCATE_INTERVAL = Duration.ofSeconds(5);

  /** Finds the file that Kea writes. */
  @FunctionalInterface
  public interface Locator {
    /** Returns the path, or throws with the reason why this host has no such file. May block. */
    Path locate() throws IOException, InterruptedException;
  }

  private final HaContext context;
  private final UnreportedRows rows;
  private final RowComparer comparer;
  private final MissedUpdateDetector missed;
  private final Cooldown nextLocate;
  private volatile @Nullable BackgroundRunner runner;
  private volatile @Nullable AppendedLeaseReader reader;
  private @Nullable Path path;
  private String loggedState = "";

  public LeaseFileMonitor(
      HaContext context, UnreportedRows rows, RowComparer comparer, MissedUpdateDetector missed) {
    this.context = context;
    this.rows = rows;
    this.comparer = comparer;
    this.missed = missed;
    nextLocate = new Cooldown(context.scheduler()::nanoTime);
  }

  /** Says why the file cannot be read, and what the feeder then finds only late. */
  public static String describeFailure(IOException cause) {
    String reason =
        cause instanceof NoSuchFileException missing
            ? missing.getFile() + " does not exist"
            : cause instanceof AccessDeniedException denied
                ? "this user may not read " + denied.getFile()
                : cause.getMessage();
    return "the feeder cannot read Kea's lease file ("
        + reason
        + "), so only a reconciliation finds an administrator's commands and lost updates";
  }

  /**
   * Starts following the file on its own thread.
   *
   * @param isGuest whether the feeder is a guest, whose corrections the cluster refuses
   */
  public void start(Locator locator, BooleanSupplier isGuest) {
    BackgroundRunner started = context.scheduler().newRunner("kea-lease-file");
    runner = started;
    started.repeat(
        "kea-lease-file", Duration.ZERO, INTERVAL, () -> tick(locator, isGuest.getAsBoolean()));
  }

  /** Reads the new rows, and compares the due ones. A test calls this instead of {@link #start}. */
  public void tick(Locator locator, boolean isGuest) throws InterruptedException {
    missed.onDelivered(rows.applyUpdates());
    try {
      AppendedLeaseReader current = follow(locator);
      if (current != null && !current.read(context.relayVariables().get(), rows::add)) {
        rows.onDropped();
      }
    } catch (IOException e) {
      closeReader();
      logChange(describeFailure(e));
    }
    if (isGuest) {
      rows.clear();
    } else {
      comparer.run();
    }
  }

  private @Nullable AppendedLeaseReader follow(Locator locator)
      throws IOException, InterruptedException {
    if (nextLocate.isOver()) {
      nextLocate.start(LOCATE_INTERVAL);
      path = null; // stays so if Kea no longer has a file
      path = locator.locate();
    }
    AppendedLeaseReader current = reader;
    if (path != null && (current == null || !current.path().equals(path))) {
      closeReader();
      current = AppendedLeaseReader.open(path);
      reader = current;
      logChange("the feeder also reads " + path + ", to find changes that Kea does not report");
    }
    return current;
  }

  private void logChange(String state) {
    BackgroundRunner started = runner;
    if (!state.equals(loggedState) && (started == null || !started.isClosed())) {
      loggedState = state;
      LOG.info("event=kea_lease_file {}", state);
    }
  }

  private void closeReader() {
    AppendedLeaseReader current = reader;
    reader = null;
    try {
      if (current != null) {
        current.close();
      }
    } catch (IOException e) {
      LOG.debug("cannot close Kea's lease file", e);
    }
  }

  @Override
  public void close() {
    BackgroundRunner started = runner;
    if (started != null) {
      started.close();
    }
    closeReader();
  }
}

package bindery.simulator.day;

import bindery.simulator.judge.Promises;
import bindery.simulator.kea.KeaModel;
import bindery.simulator.kea.Lease;
import java.util.ArrayList;
import java.util.List;

/**
 * Holds the rows of one Kea server that no feeder could send to the cluster yet, so that the judge
 * does not blame Bindery for what it cannot know.
 *
 * <p>A row is readable once the host's feeder has been connected for a tick. An HA update that no
 * connected feeder has received is readable only while Kea runs and still has that version. A
 * partner's feeder has no reason to look for it, and does not count.
 */
final class UnreadRows {

  private final KeaModel kea;
  private final Promises promises;
  private final List<Lease> available = new ArrayList<>();
  private final List<Lease> onlyInKea = new ArrayList<>();
  private boolean wasConnected;

  UnreadRows(KeaModel kea, Promises promises) {
    this.kea = kea;
    this.promises = promises;
  }

  /** Adds a row of the lease file, or an update that a connected feeder has received. */
  void addAvailable(Lease row) {
    available.add(row);
  }

  /** Adds an update that only a reconciliation can recover. */
  void addMissed(Lease row) {
    onlyInKea.add(row);
  }

  /** Takes note that a cleanup has removed the replaced rows before a feeder could open them. */
  void onCleanup() {
    onlyInKea.addAll(available);
    available.clear();
  }

  /** Forgets the rows, because their files have been replaced. */
  void clear() {
    available.clear();
    onlyInKea.clear();
  }

  /** Takes note of the feeder's state at the end of a tick. */
  void update(boolean isConnected) {
    boolean hasHadATick = wasConnected && isConnected;
    wasConnected = isConnected;
    if (!hasHadATick) {
      return;
    }
    available.forEach(promises::markReadable);
    available.clear();
    if (kea.isRunning()) {
      onlyInKea.stream().filter(this::isCurrent).forEach(promises::markReadable);
      onlyInKea.clear();
    }
  }

  private boolean isCurrent(Lease row) {
    Lease current = kea.leases().get(row.prefix());
    boolean isRelease = row.valid() == 0;
    return isRelease
        ? current == null || current.client() != row.client() || !current.isLive(kea.now())
        : row.equals(current);
  }
}

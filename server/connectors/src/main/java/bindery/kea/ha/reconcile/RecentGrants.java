package bindery.kea.ha.reconcile;

import bindery.feeder.StateFile;
import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import bindery.model.LeaseKey;
import bindery.v1.Exchange;
import bindery.v1.LeaseUpdate;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers a sample of the grants that Kea has reported last and has not ended, for {@link
 * LostGrantDetector}. It keeps the last few of each second, so that the grants after a restart do
 * not displace those before it.
 *
 * <p>A power cut usually ends this process too, so the newest grants are also stored in a file,
 * oldest first. A clean stop deletes it. Each line has the lease, its CLT and its expiry, in
 * seconds since 1970 by Kea's clock:
 *
 * <pre>{@code
 * 3fff:0:0:100::/56 1800000000 1800007200
 * 2001:db8::42 1800000001 1800007201
 * }</pre>
 *
 * <p>Thread-safe.
 */
public final class RecentGrants {
  /** The number of grants that are stored, and that one search returns. */
  static final int NEWEST_MAX = 32;

  private static final Logger LOG = LoggerFactory.getLogger(RecentGrants.class);
  private static final int GRANTS_PER_SECOND = 4;
  private static final int GRANTS_MAX = 2_048;

  private final StateFile file;
  private final Object fileLock = new Object();

  // In the order of their arrival.
  @GuardedBy("this") private final Map<LeaseKey, Grant> grants = new LinkedHashMap<>();

  @GuardedBy("this") private final Deque<Grant> ofLastSecond = new ArrayDeque<>();

  @GuardedBy("this") private long endedCltt;

  @GuardedBy("fileLock") private List<Grant> saved;

  /**
   * Describes one grant or renewal.
   *
   * @param clientHash distinguishes the clients of this run; 0 in an inherited grant
   * @param isInherited whether an earlier run of the feeder has stored it, and did not stop cleanly
   */
  record Grant(LeaseKey lease, long cltt, long expiry, int clientHash, boolean isInherited) {
    static Grant parse(String line) {
      String[] fields = line.split(" ", -1);
      if (fields.length != 3) {
        throw new IllegalArgumentException("invalid line (expected a lease and two times)");
      }
      LeaseKey lease =
          fields[0].contains("/")
              ? LeaseKey.ofPrefix(Ipv6Prefix.parse(fields[0]))
              : LeaseKey.ofAddress(Ipv6Address.parse(fields[0]));
      return new Grant(lease, Long.parseLong(fields[1]), Long.parseLong(fields[2]), 0, true);
    }

    String format() {
      Object name =
          lease.kind() == LeaseKey.Kind.PREFIX ? lease.prefix() : lease.prefix().address();
      return name + " " + cltt + " " + expiry + "\n";
    }
  }

  /** Loads the file of an earlier run. Unreadable content is logged and ignored. */
  public RecentGrants(Path directory) {
    file = new StateFile(directory.resolve("last-grants"));
    saved = load(file);
    saved.forEach(grant -> grants.put(grant.lease(), grant));
  }

  private static List<Grant> load(StateFile file) {
    List<Grant> loaded = new ArrayList<>();
    file.load(
        lines -> loaded.addAll(lines.stream().map(Grant::parse).toList()),
        (path, reason) ->
            LOG.warn(
                "event=kea_grants_unreadable cannot read {}: {}; this file records Kea's last grants, so"
                    + " the feeder may not notice if Kea has lost them in a power cut; check the disk",
                path,
                reason));
    return loaded;
  }

  /** Notes one of Kea's updates. */
  public synchronized void record(Exchange update) {
    for (LeaseUpdate lease : update.getLeasesList()) {
      LeaseKey key =
          ConflictQueue.keyOf(lease.getKind(), lease.getAddress(), lease.getPrefixLength());
      Grant replaced = grants.remove(key);
      if (lease.getOperation() == LeaseUpdate.Operation.PUT) {
        long expiry = update.getCltt() + Integer.toUnsignedLong(lease.getValid());
        add(new Grant(key, update.getCltt(), expiry, update.getClient().hashCode(), false));
      } else if (replaced != null) {
        endedCltt = replaced.cltt();
      }
    }
  }

  @GuardedBy("this") private void add(Grant grant) {
    if (!ofLastSecond.isEmpty() && ofLastSecond.element().cltt() != grant.cltt()) {
      ofLastSecond.clear();
    } else if (ofLastSecond.size() == GRANTS_PER_SECOND) {
      Grant displaced = ofLastSecond.remove();
      grants.remove(displaced.lease(), displaced);
    }
    ofLastSecond.add(grant);
    grants.put(grant.lease(), grant);
    if (grants.size() > GRANTS_MAX) {
      grants.remove(grants.keySet().iterator().next());
    }
  }

  /** Returns the last grants with a CLT up to this time, newest first. */
  synchronized List<Grant> newestUntil(long time) {
    List<Grant> found = new ArrayList<>(grants.values());
    Collections.reverse(found);
    return found.stream().filter(grant -> grant.cltt() <= time).limit(NEWEST_MAX).toList();
  }

  /** Returns the CLT of the last remembered grant whose end Kea has reported; 0 if none. */
  synchronized long lastEndedCltt() {
    return endedCltt;
  }

  synchronized boolean contains(Grant grant) {
    return grant.equals(grants.get(grant.lease()));
  }

  synchronized void forget(List<Grant> checked) {
    checked.forEach(grant -> grants.remove(grant.lease(), grant));
  }

  /** Forgets the grants with a CLT up to this time, and all those of an earlier run. */
  synchronized void forgetUntil(long time) {
    grants.values().removeIf(grant -> grant.cltt() <= time || grant.isInherited());
  }

  // The file must keep the grants of an earlier run until Kea has been asked about them.
  private synchronized boolean hasInherited() {
    return grants.values().stream().anyMatch(Grant::isInherited);
  }

  /** Stores the newest grants if they have changed. Blocks on the write. */
  public void save() {
    synchronized (fileLock) {
      List<Grant> oldestFirst = new ArrayList<>(newestUntil(Long.MAX_VALUE));
      Collections.reverse(oldestFirst);
      if (hasInherited() || oldestFirst.equals(saved)) {
        return;
      }
      String text = String.join("", oldestFirst.stream().map(Grant::format).toList());
      if (text.isEmpty()
          ? file.delete(RecentGrants::warnUnwritten)
          : file.save(text, RecentGrants::warnUnwritten)) {
        saved = oldestFirst;
      } else {
        // Its grants may end unnoticed, and would look lost.
        var unused = file.path().toFile().delete();
      }
    }
  }

  private static void warnUnwritten(Path file, String reason) {
    LOG.warn(
        "event=kea_state_unwritten cannot write {}: {}; this file records Kea's last grants;"
            + " feeding continues, but the feeder may not notice if Kea loses them in a power"
            + " cut; check its directory's space and permissions",
        file,
        reason);
  }

  /** Deletes the file, so that the next run does not suspect a power cut. Blocks. */
  public void onCleanStop() {
    synchronized (this) {
      grants.values().removeIf(grant -> !grant.isInherited());
    }
    save();
  }
}

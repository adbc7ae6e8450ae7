package bindery.deploy.judge;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Checks query answers for linearizability and atomicity against the versions that were fed.
 *
 * <p>Every feeder has groups, each with {@value #CLIENTS} clients and as many addresses. A batch
 * advances some groups to their next version: every client of the group then holds another of its
 * addresses, or none at every eighth version. For each group, an answer must show
 *
 * <ul>
 *   <li>a single version, with each client and address once: no torn entry, and no duplicate,
 *       missing or ended lease;
 *   <li>no version older than one that was acknowledged, or answered by any node, before the query
 *       was sent;
 *   <li>no version that had not been sent when the answer ended;
 *   <li>no part of a batch without the rest.
 * </ul>
 *
 * <p>Thread-safe.
 */
public final class ConsistencyChecker {
  /** The number of clients and of addresses in a group. */
  public static final int CLIENTS = 4;

  private static final int BATCH_GROUPS_MAX = 3;
  private static final int ENDED_EVERY = 8;

  private final int feeders;
  private final int groups;

  // By feeder and group. Version 0 means that nothing was sent.
  @GuardedBy("this") private final long[][] sent;

  // The minimum version that every later answer must show.
  @GuardedBy("this") private final long[][] confirmed;

  @GuardedBy("this") private final Map<GroupVersion, Map<Integer, Long>> batches = new HashMap<>();

  private record GroupVersion(int feeder, int group, long version) {}

  /** Creates a checker for feeders 1..{@code feeders}, each with groups 0..{@code groups - 1}. */
  public ConsistencyChecker(int feeders, int groups) {
    this.feeders = feeders;
    this.groups = groups;
    sent = new long[feeders + 1][groups];
    confirmed = new long[feeders + 1][groups];
  }

  public int groups() {
    return groups;
  }

  public int feeders() {
    return feeders;
  }

  /** Returns whether a group's clients have no lease at this version. */
  public static boolean isEnded(long version) {
    return version % ENDED_EVERY == 0;
  }

  /** Returns the index of the address that a client holds at this version. */
  public static int slot(int client, long version) {
    return (int) ((client + version) % CLIENTS);
  }

  /** Returns the next versions of some of a feeder's groups, and records them as sent. */
  public synchronized SortedMap<Integer, Long> nextBatch(int feeder, Random random) {
    SortedMap<Integer, Long> batch = new TreeMap<>();
    int size = 1 + random.nextInt(BATCH_GROUPS_MAX);
    while (batch.size() < size) {
      int group = random.nextInt(groups);
      batch.computeIfAbsent(group, unused -> ++sent[feeder][group]);
    }
    batch.forEach(
        (group, version) ->
            batches.put(new GroupVersion(feeder, group, version), Map.copyOf(batch)));
    return batch;
  }

  /** Records that a batch from {@link #nextBatch} was acknowledged. */
  public synchronized void acknowledged(int feeder, Map<Integer, Long> batch) {
    batch.forEach((group, version) -> raise(feeder, group, version));
  }

  @GuardedBy("this") private void raise(int feeder, int group, long version) {
    // No answer may show these versions any more, so their batches are not needed.
    for (long old = confirmed[feeder][group]; old < version; old++) {
      batches.remove(new GroupVersion(feeder, group, old));
    }
    confirmed[feeder][group] = Math.max(confirmed[feeder][group], version);
  }

  /** Returns the minimum versions that the answer to a query sent from now on must show. */
  public synchronized long[] minVersions(int feeder) {
    return confirmed[feeder].clone();
  }

  public synchronized long[] sentVersions(int feeder) {
    return sent[feeder].clone();
  }

  /**
   * Checks a complete answer.
   *
   * @param min the result of {@link #minVersions(int)} before the query was sent
   * @param queried the groups that the query covers
   * @param answered the version of each group in the answer; absent groups have no entry
   * @return a sentence for each violation
   */
  public synchronized List<String> check(
      int feeder, long[] min, List<Integer> queried, Map<Integer, Long> answered) {
    List<String> errors = new ArrayList<>();
    for (int group : queried) {
      long max = sent[feeder][group];
      Long version = answered.get(group);
      String name = "group " + feeder + "/" + group;
      if (version == null) {
        if (min[group] > 0 && !mayBeEnded(min[group], max)) {
          errors.add(name + " is missing (expected a version " + min[group] + ".." + max + ")");
        }
      } else if (version < min[group] || version > max) {
        errors.add(name + " at version " + version + " (expected " + min[group] + ".." + max + ")");
      } else {
        raise(feeder, group, version);
        checkBatch(feeder, group, version, queried, answered, errors);
      }
    }
    return errors;
  }

  private static boolean mayBeEnded(long min, long max) {
    return (min + ENDED_EVERY - 1) / ENDED_EVERY * ENDED_EVERY <= max;
  }

  @GuardedBy("this") private void checkBatch(
      int feeder,
      int group,
      long version,
      List<Integer> queried,
      Map<Integer, Long> answered,
      List<String> errors) {
    Map<Integer, Long> batch =
        batches.getOrDefault(new GroupVersion(feeder, group, version), Map.of());
    batch.forEach(
        (other, atLeast) -> {
          if (!queried.contains(other)) {
            return;
          }
          Long otherVersion = answered.get(other);
          if (otherVersion == null
              ? !mayBeEnded(atLeast, sent[feeder][other])
              : otherVersion < atLeast) {
            errors.add(
                "group %d/%d is at version %d but group %d/%d is at version %s: the same batch wrote version %d of the second group"
                    .formatted(feeder, group, version, feeder, other, otherVersion, atLeast));
          }
        });
  }
}

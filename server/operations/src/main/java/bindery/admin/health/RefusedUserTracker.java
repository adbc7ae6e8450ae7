package bindery.admin.health;

import bindery.base.LocalUsers.Port;
import bindery.base.LocalUsers.Refusal;
import bindery.base.ProblemType;
import bindery.base.ProblemType.Alert;
import bindery.base.ProblemType.Impact;
import bindery.v1.Problem;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs the requests of local users that a node has refused, and reports them as a problem.
 *
 * <p>An operator who forgets sudo sees the error, so a refusal is only a note. A feeder or a relay
 * program keeps trying, and that is a warning. A client without a known user has usually just
 * exited, so it is no problem unless it keeps trying. Thread-safe.
 */
public final class RefusedUserTracker {
  private static final Logger LOG = LoggerFactory.getLogger(RefusedUserTracker.class);
  private static final Duration NOTE_TIME = Duration.ofMinutes(15);
  // A program has made this many attempts over this time, without a longer pause.
  private static final int ATTEMPTS_MIN = 5;
  private static final Duration RETRY_TIME_MIN = Duration.ofMinutes(1);
  private static final Duration PAUSE_MAX = Duration.ofMinutes(2);
  private static final int TRACKED_MAX = 100;
  private static final int PROBLEMS_MAX = 3;

  private static final ProblemType LOCAL_USER_REFUSED =
      new ProblemType(
          "local-user-refused",
          Impact.ROUTES,
          Alert.of("BinderyRequestorFailing"),
          "node {} has recently refused a request: {}",
          /* remedy= */ "");

  private record Key(Port port, Optional<String> user, boolean canCostRoutes) {}

  /** The refusals of one user since the last pause. */
  private record Series(Refusal last, long count, long firstNanos, long lastNanos) {
    boolean isPersistent() {
      return count >= ATTEMPTS_MIN && lastNanos - firstNanos >= RETRY_TIME_MIN.toNanos();
    }

    boolean needsAttention() {
      return last.user().isPresent() || isPersistent();
    }
  }

  private final String node;
  private final LongSupplier nanos;

  @GuardedBy("this") private final Map<Key, Series> refused = new LinkedHashMap<>();

  public RefusedUserTracker(String node, LongSupplier nanos) {
    this.node = node;
    this.nanos = nanos;
  }

  /** Records a refused request, which can cost routes if it is a feeder's or a relay's. */
  public synchronized void record(Refusal refusal, boolean canCostRoutes) {
    long now = nanos.getAsLong();
    Key key = new Key(refusal.port(), refusal.user(), canCostRoutes);
    Series before = refused.remove(key);
    if (before == null || now - before.lastNanos() > PAUSE_MAX.toNanos()) {
      before = new Series(refusal, 0, now, now);
    }
    Series series = new Series(refusal, before.count() + 1, before.firstNanos(), now);
    if (series.needsAttention()) {
      LOG.warn("event=local_user_refused {}", refusal.text());
    } else {
      LOG.info("event=local_user_refused {}", refusal.text());
    }
    refused.put(key, series);
    if (refused.size() > TRACKED_MAX) {
      refused.remove(refused.keySet().iterator().next());
    }
  }

  /** Returns a problem for each of a few users, first those that can cost routes. */
  public synchronized List<Problem> problems() {
    long now = nanos.getAsLong();
    refused.values().removeIf(series -> now - series.lastNanos() > NOTE_TIME.toNanos());
    Map<String, Problem> byCause = new LinkedHashMap<>();
    refused.entrySet().stream()
        .filter(each -> each.getValue().needsAttention())
        .map(each -> toProblem(each.getKey(), each.getValue(), now))
        .sorted(Comparator.comparing(Problem::getCanCostRoutes).reversed())
        .forEachOrdered(problem -> byCause.putIfAbsent(problem.getCause(), problem));
    return byCause.values().stream().limit(PROBLEMS_MAX).toList();
  }

  private Problem toProblem(Key key, Series series, long now) {
    boolean isProgram = series.isPersistent() && now - series.lastNanos() <= PAUSE_MAX.toNanos();
    String remedy = series.last().remedy();
    return HealthCheck.problem(LOCAL_USER_REFUSED, node, series.last().reason()).toBuilder()
        .setCanCostRoutes(key.canCostRoutes() && isProgram)
        .setRemedy(Character.toUpperCase(remedy.charAt(0)) + remedy.substring(1))
        .build();
  }
}

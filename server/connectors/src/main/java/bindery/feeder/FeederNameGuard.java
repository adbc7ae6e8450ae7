package bindery.feeder;

import bindery.apiclient.ApiException;
import bindery.apiclient.ApiException.Kind;
import bindery.apiclient.FeederChecker;
import bindery.model.LineLimit;
import bindery.v1.CheckFeederRequest;
import bindery.v1.CheckFeederResponse;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes a long-running feeder wait while another program uses its name, as when a copy of its host
 * has booted. {@link TakeoverPolicy} decides for how long.
 *
 * <p>The node refuses the session itself. The link import can precede the session, so it asks
 * {@link #mayWrite}. Thread-safe; no lock is held during a call to the cluster.
 */
public final class FeederNameGuard {
  private static final Logger LOG = LoggerFactory.getLogger(FeederNameGuard.class);
  private static final SecureRandom RANDOM = new SecureRandom();
  private static final long POLL_MILLIS = 500;

  private final LineLimit failureLogLimit =
      new LineLimit(1, Duration.ofMinutes(1), System::nanoTime);
  private final FeederChecker cluster;
  private final String source;
  private final String feeder;
  private final LongSupplier nanoClock;

  @GuardedBy("this") private long instance = newInstance();

  // Null while the name is this feeder's.
  @GuardedBy("this") private @Nullable TakeoverPolicy policy = new TakeoverPolicy(false);

  @GuardedBy("this") private long storedEpoch;

  @GuardedBy("this") private @Nullable Takeover takeover;

  @GuardedBy("this") private OptionalLong replacesInstance = OptionalLong.empty();

  @GuardedBy("this") private boolean isUnsupported;

  @GuardedBy("this") private boolean wasRefused;

  /**
   * Describes a takeover from a rival, whose changes a resync must replace.
   *
   * @param missingSince the first grant of this feeder's server that was not fed, if the rival has
   *     confirmed history beyond it
   * @param unfedSince the earliest time from which grants may be missing. If both servers have
   *     served, it can be long ago. It proves nothing for a lease file, which may have the rival's
   *     own grants, as on shared storage
   */
  public record Takeover(Optional<Instant> missingSince, Optional<Instant> unfedSince) {}

  public FeederNameGuard(
      FeederChecker cluster, String source, String feeder, LongSupplier nanoClock) {
    this.cluster = cluster;
    this.source = source;
    this.feeder = feeder;
    this.nanoClock = nanoClock;
  }

  private static long newInstance() {
    return RANDOM.nextLong() | 1;
  }

  /** Returns the identity with which to open a session. */
  synchronized FeederId feederId(long epoch) {
    return new FeederId(source, feeder, epoch, instance, replacesInstance);
  }

  /**
   * Returns the cluster's epoch of this feeder at the last check, which a new epoch must exceed.
   */
  synchronized long storedEpoch() {
    return storedEpoch;
  }

  public synchronized void onOpened() {
    policy = null;
  }

  public synchronized boolean holdsName() {
    return policy == null;
  }

  /** Returns whether another session is known to keep this feeder from feeding. */
  public synchronized boolean isWaiting() {
    return policy != null && (wasRefused || policy.hasRival());
  }

  /** Returns each takeover once. */
  synchronized Optional<Takeover> consumeTakeover() {
    Optional<Takeover> result = Optional.ofNullable(takeover);
    takeover = null;
    return result;
  }

  /**
   * Returns where to record the server's grants during this wait; empty if the name is this
   * feeder's.
   */
  public synchronized Optional<UnfedGrants> unfedGrants() {
    return Optional.ofNullable(policy).map(TakeoverPolicy::unfedGrants);
  }

  /** Lets a feeder that waits for a rival take over once that has stopped; false if it has none. */
  public synchronized boolean reload() {
    if (policy == null || !policy.hasRival()) {
      return false;
    }
    LOG.info(
        "event=feeder_reloaded this feeder takes over if the other program with its name has stopped, or stops within a minute");
    policy.onReload(nanoClock.getAsLong());
    return true;
  }

  /** Returns whether the name is this feeder's. Until it is, each call asks the cluster. */
  public boolean mayWrite() throws ApiException, InterruptedException {
    if (holdsName()) {
      return true;
    }
    try {
      onChecked(cluster.check(request().build()));
    } catch (ApiException e) {
      onCheckFailed(e);
    }
    return holdsName();
  }

  synchronized CheckFeederRequest.Builder request() {
    return CheckFeederRequest.newBuilder()
        .setSource(source)
        .setFeeder(feeder)
        .setInstance(instance)
        .setWaiting(policy != null && policy.hasRival())
        .setNeedsReload(policy != null && policy.needsReload());
  }

  private synchronized void onChecked(CheckFeederResponse other) {
    TakeoverPolicy current = policy;
    if (current == null) {
      return;
    }
    storedEpoch = other.getEpoch();
    boolean hadRival = current.hasRival();
    boolean neededReload = current.needsReload();
    boolean hadBothServed = current.unfedGrants().haveBothServed();
    String address = other.getAddress().isEmpty() ? "an unknown address" : other.getAddress();
    if (other.getInstance() == instance || current.mayTakeOver(other, nanoClock.getAsLong())) {
      policy = null;
      if (hadRival) {
        takeOver(current, other, address);
      }
    } else if (current.hasRival() && !hadRival) {
      LOG.warn(
          "event=feeder_name_in_use another program at {} uses the name of feeder {} of source {}; this feeder sends nothing until it has stopped; stop the wrong one, or give each its own name",
          address,
          feeder,
          source);
    } else if (current.needsReload() && !neededReload) {
      LOG.warn(
          "event=feeder_needs_reload the program at {} keeps this feeder's name, so this feeder takes over by itself only if its DHCP server serves the clients instead; otherwise, if this one is right, stop the other and then reload this one (systemctl reload, or SIGHUP)",
          address);
    }
    if (policy != null && current.unfedGrants().haveBothServed() && !hadBothServed) {
      LOG.warn(
          "event=feeder_needs_reload this feeder's DHCP server and that of the program at {} both grant leases, and only the other's are fed; if this one is right, stop the other and then reload this one (systemctl reload, or SIGHUP); if both are right, give each its own name",
          address);
    }
  }

  @GuardedBy("this") private void takeOver(TakeoverPolicy wait, CheckFeederResponse other, String address) {
    Instant confirmed = Instant.ofEpochSecond(other.getConfirmedUntil());
    Optional<Instant> first = toInstant(wait.unfedGrants().first());
    takeover =
        new Takeover(
            first.filter(confirmed::isAfter),
            toInstant(wait.unfedGrants().servedTogetherSince()).or(() -> first));
    if (wait.hasTakenOverClients()) {
      replacesInstance = OptionalLong.of(other.getInstance());
      LOG.warn(
          "event=feeder_takes_over this feeder's DHCP server serves clients, and the program at {} with the same name has stopped or sends no grants; running a full resync",
          address);
    } else {
      LOG.info(
          "event=feeder_takes_over the other program with this feeder's name has stopped; running a full resync");
    }
  }

  private static Optional<Instant> toInstant(OptionalLong seconds) {
    return seconds.stream().mapToObj(Instant::ofEpochSecond).findAny();
  }

  private synchronized void onCheckFailed(ApiException failure) throws ApiException {
    if (policy == null) {
      return;
    }
    if (failure.kind() != Kind.REFUSED || failure.isUnauthenticated() || policy.hasRival()) {
      policy.onCheckFailed(nanoClock.getAsLong());
      throw failure;
    }
    // An older node lacks this call. Any other refusal is reported by the write that follows.
    isUnsupported = true;
    policy = null;
  }

  /**
   * Blocks until a fenced feeder may open another session, however long that takes.
   *
   * @param wasOpen whether the failed stream had a session
   * @throws ApiException the given failure, if no other session caused it, no higher epoch exists,
   *     or the node is too old to say whether that session is open
   */
  void awaitName(ApiException failure, boolean wasOpen) throws ApiException, InterruptedException {
    if (!(wasOpen || SessionErrors.isNameInUse(failure) || SessionErrors.hasHeldEpoch(failure))) {
      throw failure;
    }
    beginWait(wasOpen);
    while (!holdsName()) {
      Thread.sleep(POLL_MILLIS);
      try {
        var unused = mayWrite();
      } catch (ApiException e) {
        logCheckFailure(e);
      }
    }
    synchronized (this) {
      if (storedEpoch == Long.MAX_VALUE || (isUnsupported && !SessionErrors.isNameInUse(failure))) {
        throw failure;
      }
    }
  }

  private void logCheckFailure(ApiException failure) {
    if (failureLogLimit.admits()) {
      LOG.warn(
          "event=feed_tried_again cannot check whether another program still uses this feeder's name, retrying: {}",
          failure.getMessage());
    }
  }

  private synchronized void beginWait(boolean wasDisplaced) {
    wasRefused = true;
    isUnsupported = false;
    if (policy == null) {
      policy = new TakeoverPolicy(wasDisplaced);
      replacesInstance = OptionalLong.empty();
    }
    if (wasDisplaced) {
      instance = newInstance(); // a clone of the running VM has the old one
    }
  }
}

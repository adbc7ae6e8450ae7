package bindery.feeder;

import bindery.apiclient.ApiException;
import bindery.apiclient.ApiException.Kind;
import bindery.apiclient.FeederChecker;
import bindery.base.Scheduler;
import bindery.feeder.NameState.Event;
import bindery.v1.CheckFeederRequest;
import bindery.v1.CheckFeederResponse;
import bindery.v1.Finding;
import bindery.v1.GuestIdentity;
import bindery.v1.Open;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether a long-running feeder has its name, feeds as a guest or waits, as when a copy of
 * its host has booted. It runs the state machine of {@link NameState}.
 *
 * <p>The node refuses the session itself. The link import can precede the session, so it asks
 * {@link #mayWrite}. Thread-safe; no lock is held during a call to the cluster.
 */
public final class FeederNameGuard {
  static final Duration POLL_INTERVAL = Duration.ofMillis(500);

  private static final Logger LOG = LoggerFactory.getLogger(FeederNameGuard.class);

  private final FeederChecker cluster;
  private final String source;
  private final String feeder;
  private final Scheduler scheduler;
  private final LongSupplier random;
  private final long host;
  private final ToLongFunction<Path> installation;

  @GuardedBy("this") private final GuestIdentity.Builder identity = GuestIdentity.newBuilder();

  @GuardedBy("this") private NameState state = NameState.STARTING;

  @GuardedBy("this") private RivalObserver rival = new RivalObserver();

  @GuardedBy("this") private long instance;

  // The upper half of each instance number, if the feeder has a state file.
  @GuardedBy("this") private OptionalInt stateTag = OptionalInt.empty();

  @GuardedBy("this") private long waitStartNanos;

  @GuardedBy("this") private boolean missesLeases;

  // Set from a takeover by moved clients until the name is lost. The rival then stands by.
  @GuardedBy("this") private OptionalLong replacesInstance = OptionalLong.empty();

  /**
   * Describes a takeover from a rival, whose changes a resync must replace.
   *
   * @param missingSince the time from which the server's grants may not have been fed. Empty if the
   *     cluster has offered this feeder a guest name, because it then records that itself
   */
  public record Takeover(Optional<Instant> missingSince) {}

  /**
   * Describes the next session.
   *
   * @param id its identity, with the cluster's epoch at the last check, which a new epoch must
   *     exceed
   */
  record Claim(FeederId id, Optional<Takeover> takeover) {}

  /**
   * Creates the guard without a check.
   *
   * @param ownPath a file or directory that identifies this feeder on its host across restarts
   */
  public FeederNameGuard(
      FeederChecker cluster,
      String source,
      String feeder,
      Path ownPath,
      FeederEnvironment environment) {
    this.cluster = cluster;
    this.source = source;
    this.feeder = feeder;
    scheduler = environment.scheduler();
    random = environment.random();
    host = environment.host();
    installation = environment.installation();
    instance = newInstance();
    identity.setInstallation(installation.applyAsLong(ownPath));
    waitStartNanos = scheduler.nanoTime();
  }

  private synchronized long newInstance() {
    return withTag(random.getAsLong() | 1);
  }

  private synchronized long withTag(long number) {
    return stateTag.isEmpty()
        ? number
        : (long) stateTag.getAsInt() << Integer.SIZE | Integer.toUnsignedLong((int) number);
  }

  /**
   * Makes the instance numbers of all runs with this state file on this host recognizable. Call it
   * before the first check or session.
   */
  synchronized void tagInstances(Path stateFile) {
    stateTag = OptionalInt.of(Objects.hash(host, installation.applyAsLong(stateFile)));
    instance = withTag(instance);
  }

  /** Returns whether an instance number has the tag of {@link #tagInstances}. */
  synchronized boolean hasOwnTag(long other) {
    return other != 0 && stateTag.isPresent() && withTag(other) == other;
  }

  /** Returns the session to open now; empty if the feeder must wait. */
  synchronized Optional<Claim> claim() {
    CheckFeederResponse last = rival.last();
    if (isGuest()) {
      Open role = Open.newBuilder().setGuestOf(feeder).build();
      FeederId id =
          new FeederId(source, identity.getName(), last.getGuest().getEpoch(), instance, role);
      return Optional.of(new Claim(id, Optional.empty()));
    }
    if (isWaiting()) {
      return Optional.empty();
    }
    boolean takesOver = state == NameState.TAKING_OVER;
    Open.Builder role =
        Open.newBuilder()
            .setGuestIdentity(identity)
            .setHost(host)
            .setCanRepeatResync(true)
            .setTakesOver(takesOver && rival.isLongRunning());
    replacesInstance.ifPresent(role::setReplacesInstance);
    FeederId id = new FeederId(source, feeder, last.getEpoch(), instance, role.build());
    return Optional.of(
        new Claim(id, takesOver ? Optional.of(new Takeover(missingSince())) : Optional.empty()));
  }

  @GuardedBy("this") private Optional<Instant> missingSince() {
    if (!rival.isLongRunning() || rival.last().hasGuest()) {
      return Optional.empty();
    }
    return rival
        .lastGrant()
        .or(
            () ->
                Optional.of(scheduler.instant().minusNanos(scheduler.nanoTime() - waitStartNanos)));
  }

  /**
   * Returns the cluster's epoch of this feeder at the last check, which a new epoch must exceed.
   */
  synchronized long storedEpoch() {
    return rival.last().getEpoch();
  }

  /** Notes a session under the feeder's own name. */
  public synchronized void onOpened() {
    fire(Event.OPENED);
  }

  /**
   * Notes the feeder's current findings, and returns whether it may report them. A guest may not,
   * so its checks of the name report to the nodes whether its silence shows an idle server.
   */
  public synchronized boolean admitFindings(List<Finding> findings) {
    missesLeases = findings.stream().anyMatch(Finding::getHidesLeases);
    return holdsName();
  }

  public synchronized boolean holdsName() {
    return state.holdsName();
  }

  /** Returns whether another session is known to have the name. The feeder may be its guest. */
  public synchronized boolean isWaiting() {
    return state == NameState.REFUSED || state.hasRival();
  }

  public synchronized boolean isGuest() {
    return state.hasRival() && rival.isLongRunning() && rival.last().hasGuest();
  }

  /** Lets a feeder that waits for a rival take over once that has stopped; false if it has none. */
  public synchronized boolean reload() {
    if (!state.hasRival()) {
      return false;
    }
    LOG.info(
        "event=feeder_reloaded this feeder takes over if the other program with its name has stopped, or stops within a minute");
    rival.restartOverlap(scheduler.nanoTime());
    fire(Event.RELOADED);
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

  /** Like {@link #mayWrite}, but only logs a failed check. */
  void poll() throws InterruptedException {
    try {
      var unused = mayWrite();
    } catch (ApiException e) {
      LOG.warn(
          "event=feed_tried_again cannot check whether another program still uses this feeder's name, retrying: {}",
          e.getMessage());
    }
  }

  /** Returns a check that causes no warning and no offer of a guest name. */
  CheckFeederRequest nameRequest() {
    return CheckFeederRequest.newBuilder().setSource(source).setFeeder(feeder).build();
  }

  synchronized CheckFeederRequest.Builder request() {
    return nameRequest().toBuilder()
        .setInstance(instance)
        .setGuestIdentity(identity)
        .setWaiting(state.hasRival())
        .setNeedsReload(state == NameState.STANDBY)
        .setMissesLeases(missesLeases);
  }

  private synchronized void onChecked(CheckFeederResponse other) {
    if (state.holdsName()) {
      return;
    }
    if (other.hasGuest()) {
      identity.setName(other.getGuest().getName());
    }
    boolean knewRival = state.hasRival() && rival.hasObserved();
    Set<Event> events = rival.observe(other, scheduler.nanoTime());
    (other.getInstance() == instance ? Set.of(Event.OWN_SESSION) : events).forEach(this::fire);
    if (state.hasRival() && !knewRival) {
      LOG.warn(
          "event=feeder_name_in_use another program at {} uses the name of feeder {} of source {}; {}; stop the wrong one, or give each its own name",
          rivalAddress(),
          feeder,
          source,
          isGuest()
              ? "this feeder only adds and renews leases, as the guest " + identity.getName()
              : "this feeder sends nothing until it has stopped");
    }
  }

  private synchronized void onCheckFailed(ApiException failure) throws ApiException {
    // A refusal is permanent, as for a certificate of another source. The write that follows
    // reports it.
    if (failure.kind() == Kind.REFUSED
        && !failure.isUnauthenticated()
        && !(state.hasRival() && rival.hasObserved())) {
      fire(Event.CHECK_REFUSED);
    }
    if (!state.holdsName()) {
      rival.onCheckFailed(scheduler.nanoTime());
      throw failure;
    }
  }

  /** Makes the transition for an event, and runs the actions of the state that it enters. */
  synchronized void fire(Event event) {
    NameState before = state;
    state = before.after(event);
    if (state == before) {
      return;
    }
    if (before.holdsName() && !state.holdsName()) {
      rival = new RivalObserver();
      waitStartNanos = scheduler.nanoTime();
      replacesInstance = OptionalLong.empty();
    }
    switch (state) {
      case DISPLACED -> instance = newInstance(); // a clone of the running VM has the old one
      case STANDBY ->
          LOG.warn(
              "event=feeder_needs_reload the program at {} keeps this feeder's name{}; if this feeder is the right one, stop the other and then reload this one (systemctl reload, or SIGHUP)",
              rivalAddress(),
              isGuest() ? " until its clients use this feeder's DHCP server" : "");
      case TAKING_OVER -> onTakingOver(event);
      case STARTING, REFUSED, OVERLAPPING, OWNER, UNCHECKED -> {}
    }
  }

  @GuardedBy("this") private void onTakingOver(Event cause) {
    if (cause == Event.CLIENTS_MOVED) {
      replacesInstance = OptionalLong.of(rival.last().getInstance());
      LOG.warn(
          "event=feeder_takes_over this feeder's DHCP server serves the clients of the program at {} with the same name, which has stopped or sends no grants; running a full resync",
          rivalAddress());
    } else {
      LOG.info(
          "event=feeder_takes_over the other program with this feeder's name has stopped; running a full resync");
    }
  }

  @GuardedBy("this") private String rivalAddress() {
    return rival.last().getAddress().isEmpty() ? "an unknown address" : rival.last().getAddress();
  }

  /**
   * Blocks until a fenced feeder may open another session, however long that takes.
   *
   * @param wasOpen whether the failed stream had a session
   * @throws ApiException the given failure, if no other session caused it, no higher epoch exists,
   *     or the node refuses to say whether that session is open
   */
  void awaitName(ApiException failure, boolean wasOpen) throws ApiException, InterruptedException {
    if (!(wasOpen || SessionErrors.isNameInUse(failure) || SessionErrors.hasHeldEpoch(failure))) {
      throw failure;
    }
    fire(wasOpen ? Event.FENCED : Event.OPEN_REFUSED);
    awaitClaim();
    synchronized (this) {
      if (storedEpoch() == Long.MAX_VALUE
          || (state == NameState.UNCHECKED && !SessionErrors.isNameInUse(failure))) {
        throw failure;
      }
    }
  }

  /** Blocks until the feeder has the name, or a new check shows that it may be a guest. */
  void awaitClaim() throws InterruptedException {
    while (!holdsName()) {
      scheduler.sleep(POLL_INTERVAL);
      poll();
      if (isGuest()) {
        return;
      }
    }
  }
}

package bindery.simulator.day;

import bindery.base.Scheduler;
import bindery.simulator.cluster.SimulatedNode;
import bindery.simulator.judge.Promises;
import bindery.simulator.judge.Story;
import bindery.simulator.kea.KeaModel;
import bindery.simulator.kea.KeaModelClient;
import bindery.simulator.kea.KeaPair;
import bindery.simulator.time.EventLoop;
import bindery.store.BindingStore;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * Holds what events act on: two routers with their clients, the Kea hosts A and B, the cluster and
 * the operator. At the start of the day, both routers use host A. Router 1 has link 1, and router 2
 * has link 2.
 */
final class Site {
  static final int INITIAL_LINKS = 2;

  private static final int RELEASED_LEVEL = 11;
  // The event loop resumes after this time only when the clients of the tick have acted.
  private static final Duration SLOW_RESPONSE = Duration.ofMillis(200);

  private final Day day;
  private final Path directory;
  private final EventLoop loop;
  private final SimulatedNode node;
  private final Story story;
  private final Agenda agenda;
  private final Host hostA;
  private final Host hostB;
  private final Map<Integer, Host> hostByRouter = new HashMap<>();
  // The router of each link, from link 1 on.
  private final List<Integer> routers = new ArrayList<>(List.of(1, 2));
  private final Clients clients;
  private final Operator operator;
  private final PlannedJobs jobs;
  private final Failures failures;
  private final Optional<KeaPair> pair;
  private int level = BindingStore.LEVEL_SUPPORTED;
  private int firstFeederDelay;
  private long randomNumbers;

  Site(
      Day day, Path directory, EventLoop loop, SimulatedNode node, Promises promises, Story story) {
    this.day = day;
    this.directory = directory;
    this.loop = loop;
    this.node = node;
    this.story = story;
    agenda = new Agenda(story);
    hostA = new Host("A", this, promises);
    hostB = new Host("B", this, promises);
    hostByRouter.put(1, hostA);
    hostByRouter.put(2, hostA);
    clients = new Clients(this, promises);
    operator = new Operator(this);
    jobs = new PlannedJobs(this);
    failures = new Failures(this);
    pair =
        day.setup().isPair()
            ? Optional.of(new KeaPair(hostA.kea(), hostB.kea(), agenda::now))
            : Optional.empty();
  }

  /**
   * Returns the true time for the models of Kea. They act exactly at a tick, however far the
   * feeders' timers have moved the clock. Only a feeder that asks Kea sees its time advance.
   */
  long keaMillis() {
    return EventLoop.isInTask() ? loop.millis() : agenda.now() * 1_000L;
  }

  InstantSource keaClock(LongSupplier secondsAhead) {
    return () ->
        Instant.ofEpochSecond(EventLoop.START_SECONDS + secondsAhead.getAsLong())
            .plusMillis(keaMillis());
  }

  Day day() {
    return day;
  }

  Path directory() {
    return directory;
  }

  EventLoop loop() {
    return loop;
  }

  SimulatedNode node() {
    return node;
  }

  Story story() {
    return story;
  }

  Agenda agenda() {
    return agenda;
  }

  Clients clients() {
    return clients;
  }

  Operator operator() {
    return operator;
  }

  PlannedJobs jobs() {
    return jobs;
  }

  Failures failures() {
    return failures;
  }

  List<Host> hosts() {
    return List.of(hostA, hostB);
  }

  /** Returns the host that an event names. */
  Host host(Event event) {
    return event.has(hostB.name()) ? hostB : hostA;
  }

  Host otherThan(Host host) {
    return host.equals(hostA) ? hostB : hostA;
  }

  /** Returns the host to which a link's router relays. */
  Host hostOf(int link) {
    return Objects.requireNonNull(hostByRouter.get(routerOf(link)));
  }

  private int routerOf(int link) {
    return routers.get(link - 1);
  }

  /** Returns the host that no router uses. */
  Optional<Host> idleHost() {
    return Optional.of(otherThan(hostOf(1))).filter(other -> !other.equals(hostOf(2)));
  }

  /** Returns the server that answers the clients of a link; empty if none does. */
  Optional<KeaModel> serverOf(int link) {
    if (pair.isEmpty()) {
      return hostOf(link).runningKea();
    }
    // If both servers answer, the first Reply comes from each in turn.
    List<KeaModel> active = pair.get().activeServers();
    return active.isEmpty()
        ? Optional.empty()
        : Optional.of(active.get((link + agenda.now() / Day.TICK) % active.size()));
  }

  /** Returns the servers that {@code kea-ha} on a host reads. */
  List<KeaModelClient> serversKnownTo(Host feederHost, Scheduler feeder) {
    return hostsServingWith(feederHost).stream()
        .map(
            host ->
                new KeaModelClient(
                    host.kea(),
                    pair,
                    () -> reaches(feederHost, host),
                    () -> awaitResponse(host, feeder)))
        .toList();
  }

  private static void awaitResponse(Host server, Scheduler feeder) {
    try {
      if (server.slowResponses().isActive()) {
        feeder.sleep(SLOW_RESPONSE);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Reports a crash if a feeder refuses an update on an HA day, where all are valid. */
  void checkResponse(String response) {
    if (!response.startsWith("{\"result\":0") && day.isHaDay()) {
      loop.reportFailure("Kea's update", new IllegalStateException(response));
    }
  }

  /** Returns the hosts of the pair, or only this host. */
  List<Host> hostsServingWith(Host host) {
    return pair.isPresent() ? hosts() : List.of(host);
  }

  private boolean reaches(Host from, Host to) {
    return to.hasPower() && (from.equals(to) || !pair.orElseThrow().isPartitioned());
  }

  KeaPair pair() {
    return pair.orElseThrow();
  }

  void exchangeHeartbeats() {
    pair.ifPresent(KeaPair::exchangeHeartbeats);
  }

  int links() {
    return routers.size();
  }

  /** Returns the number of the new link. */
  int addLink(int router) {
    routers.add(router);
    return links();
  }

  void pointRouter(int router, Host host, Clients.Reaction reaction) {
    story.addEvent("Router " + router + " now relays to host " + host.name());
    hostByRouter.put(router, host);
    for (int link = 1; link <= links(); link++) {
      if (routerOf(link) == router) {
        clients.onServerChanged(link, reaction);
      }
    }
  }

  /** Replaces the feeders' random numbers. They set the lowest bit, so the others must differ. */
  long nextRandom() {
    return ++randomNumbers << 1;
  }

  /** Makes the feeder of host A start later. Call it before {@link #start}. */
  void delayFirstFeeder(int seconds) {
    firstFeederDelay = seconds;
  }

  /**
   * Makes the cluster have the last release's level for this time. Call it before {@link #start}.
   * It has no effect with that release's own package.
   */
  void delayFinalize(int seconds) {
    if (level > RELEASED_LEVEL) {
      level = RELEASED_LEVEL;
      agenda.after(seconds, operator::finalizeUpgrade);
    }
  }

  /** Starts the cluster, Kea and the feeders. */
  void start() {
    node.bootstrap(level);
    hostA.enableKea();
    agenda.after(firstFeederDelay, this::installFirstFeeder);
    if (pair.isPresent()) {
      hostB.enableKea();
      agenda.after(0, hostB.feeder()::enable);
      exchangeHeartbeats();
    }
    grantFirstLeases();
  }

  private void installFirstFeeder() {
    if (hostA.hasPower()) {
      hostA.feeder().enable();
    } else {
      agenda.after(Day.TICK, this::installFirstFeeder);
    }
  }

  // Their times are spread over the half lifetime before the day, so the renewals are spread too.
  private void grantFirstLeases() {
    int count = day.customers();
    for (int number = 1; number <= count; number++) {
      int age = day.lifetime() / 2 * (count + 1 - number) / (count + 1) / Day.TICK * Day.TICK;
      agenda.moveTo(-age);

      clients.connect(number, hostA.kea());
    }
    agenda.moveTo(0);
  }
}

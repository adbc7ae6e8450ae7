package bindery.deploy.kea;

import static org.awaitility.Awaitility.await;

import bindery.deploy.PackagedProgram;
import bindery.deploy.fault.Shell;
import bindery.model.LineLimit;
import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * DHCPv6 servers, and three nodes on the ports that {@code bindery dev} gives them, in network and
 * mount namespaces of this process's own: one server on the same loopback as the nodes, or several
 * on {@link Hosts} of their own. All processes are gone when this one ends.
 */
final class Site implements AutoCloseable {
  /** How many nodes there are, numbered from 1. */
  static final int NODES = 3;

  /** Where Kea listens. */
  static final String SERVER = "2001:db8:ff::1";

  private static final String LOOPBACK = "127.0.0.1";

  // Some 30 s on a machine that does nothing else.
  private static final Duration CALM_MAX = Duration.ofMinutes(5);

  private static final Duration DIFFERENCE_EVERY = Duration.ofSeconds(20);

  private final Path folder;
  private final PackagedProgram program;
  private final List<Node> nodes = new ArrayList<>();
  private final List<Daemon> feeders = new ArrayList<>();
  private final List<Kea> keas;
  private final List<Kea> holders;
  private final List<Load> loads = new CopyOnWriteArrayList<>();
  private final Map<Kea, JsonNode> answers = new ConcurrentHashMap<>();
  private volatile boolean isOutdated;
  private volatile long skewSeconds;
  private volatile long skewedFrom; // seconds since 1970; 0 if no clock ever was
  private volatile long skewedTo = Long.MAX_VALUE / 2;

  private Site(Path folder, PackagedProgram program, List<Kea> keas, int holders) {
    this.folder = folder;
    this.program = program;
    this.keas = List.copyOf(keas);
    this.holders = this.keas.subList(0, holders);
  }

  /**
   * Lays it out and starts Kea and the nodes; returns when all serve.
   *
   * @param folder a new one
   * @param config Kea's
   * @param sources how many relays send from addresses of their own
   */
  private static Site start(Path folder, String config, int sources)
      throws IOException, InterruptedException {
    for (String place : List.of("/etc/kea", "/var/lib/kea", "/run/kea")) {
      mount(folder.resolve("kea" + place.replace('/', '-')), Path.of(place));
    }
    return start(folder, List.of(Kea.of(config, folder.resolve("kea.log"))), 1, LOOPBACK, sources);
  }

  private static Site start(Path folder, List<Kea> keas, int holders, String api, int sources)
      throws IOException, InterruptedException {
    Files.createDirectories(folder);
    Shell.run("ip link set lo up");
    Shell.run("ip -6 address add " + SERVER + "/128 dev lo");
    for (int source = 0; source < sources; source++) {
      Shell.run("ip -6 address add " + Load.source(source) + "/128 dev lo");
    }
    Site site = new Site(folder, PackagedProgram.unpack(folder), keas, holders);
    site.startAll(api);
    return site;
  }

  /** What is done at a site. */
  interface Script {
    void run(Site site) throws Exception;
  }

  /**
   * Lays one out, does that there, and takes it down; what all have said last goes to the error
   * output if it fails.
   */
  static void run(Path folder, String config, int sources, Script script) throws Exception {
    run(start(folder, config, sources), script);
  }

  /**
   * The same with several servers, on hosts that are there.
   *
   * @param holders how many of them, the first ones, say what is held: others only keep copies
   */
  static void run(Path folder, List<Kea> keas, int holders, int sources, Script script)
      throws Exception {
    run(start(folder, keas, holders, Hosts.NODES, sources), script);
  }

  private static void run(Site started, Script script) throws Exception {
    try (Site site = started) {
      try {
        script.run(site);
      } catch (AssertionError | RuntimeException e) {
        System.err.println(site.tails());
        throw e;
      }
    }
  }

  // Hosts without systemd have no such folders; they stay empty there.
  private static void mount(Path own, Path place) throws IOException {
    Files.createDirectories(own);
    Files.createDirectories(place);
    Shell.run("mount --bind " + own + " " + place);
  }

  private void startAll(String api) throws IOException {
    for (int number = 1; number <= NODES; number++) {
      Node node = Node.of(program, folder, number, api);
      nodes.add(node);
      node.daemon().start();
    }
    keas.forEach(Kea::start);
    nodes.forEach(Node::awaitReady);
  }

  /** The first server. */
  Kea kea() {
    return keas.get(0);
  }

  List<Kea> keas() {
    return keas;
  }

  /** What the servers say together. */
  Truth truth() throws IOException {
    Truth truth = Truth.of(holders, answers, isOutdated);
    for (Load load : loads) {
      // The clients of the next load ask for leases anew, whatever they had let go of before.
      boolean isNewest = load == loads.get(loads.size() - 1);
      truth.passOverRelays(isNewest ? load.comeBack() : load.letGo());
      truth.addGrants(load.grantedAt());
    }
    if (skewedFrom > 0) {
      truth.passOverClock(skewSeconds, skewedFrom, skewedTo);
    }
    return truth;
  }

  /** Clients of servers that may part go about their business. */
  void heed(Load load) {
    loads.add(load);
  }

  /** A server's clock is put forward by so many seconds, or back; 0 for the latter. */
  void skew(long seconds) {
    long now = System.currentTimeMillis() / 1_000;
    if (seconds > 0) {
      skewSeconds = seconds;
      skewedFrom = now;
      skewedTo = Long.MAX_VALUE / 2;
    } else {
      skewedTo = now;
    }
  }

  /** A server is to come back with leases that it had before. */
  void outdate() {
    isOutdated = true;
  }

  PackagedProgram program() {
    return program;
  }

  Path folder() {
    return folder;
  }

  List<Node> nodes() {
    return List.copyOf(nodes);
  }

  /** Those that run. */
  List<Node> living() {
    return nodes.stream().filter(node -> node.daemon().isAlive()).toList();
  }

  /** What feeds, in the order of its starts. */
  List<Daemon> feeders() {
    return List.copyOf(feeders);
  }

  /** Starts {@code bindery ARGUMENTS}, which feeds until it is told to end. */
  Daemon feed(String name, List<String> arguments) {
    return feed(
        name,
        program.command(arguments.toArray(String[]::new)),
        Map.of("XDG_STATE_HOME", state().toString()));
  }

  /** Where commands keep what must outlive them. */
  Path state() {
    return folder.resolve("state");
  }

  /** Starts any other command that feeds. */
  Daemon feed(String name, List<String> command, Map<String, String> environment) {
    Daemon feeder = new Daemon(name, command, environment, folder.resolve(name + ".log"));
    feeders.add(feeder);
    feeder.start();
    return feeder;
  }

  /** The {@code --server} options that name the API of each node. */
  static List<String> servers() {
    return servers(LOOPBACK);
  }

  /** The same for who reaches the nodes at that address. */
  static List<String> servers(String api) {
    List<String> options = new ArrayList<>();
    for (int node = 1; node <= NODES; node++) {
      options.addAll(List.of("--server", Node.api(api, node)));
    }
    return options;
  }

  /** Runs {@code bindery ARGUMENTS}, with every node named, to its end; fails unless that is 0. */
  PackagedProgram.Outcome run(String... arguments) {
    List<String> all = new ArrayList<>(List.of(arguments));
    all.addAll(servers());
    PackagedProgram.Outcome outcome = program.run(all.toArray(String[]::new));
    if (outcome.exit() != 0) {
      throw new IllegalStateException(
          String.join(" ", all) + ": " + outcome.exit() + ", " + outcome.err() + tails());
    }
    return outcome;
  }

  /**
   * Waits until every node tells what Kea says; fails with what they differ in, which goes to the
   * error output now and then meanwhile.
   *
   * @return how many leases there are
   */
  int awaitAgreement() throws IOException {
    LineLimit said = new LineLimit(1, DIFFERENCE_EVERY, System::nanoTime);
    try {
      await()
          .atMost(CALM_MAX)
          .pollInterval(Duration.ofSeconds(1))
          .untilAsserted(
              () -> {
                try {
                  nodes.forEach(this::compare);
                } catch (AssertionError e) {
                  if (said.admits()) {
                    System.err.println(Instant.now() + " " + e.getMessage());
                  }
                  throw e;
                }
              });
    } catch (org.awaitility.core.ConditionTimeoutException e) {
      throw new AssertionError(e.getMessage() + tails(), e);
    }
    return truth().leases().size();
  }

  // A node that does not answer yet differs too.
  private void compare(Node node) {
    try {
      Comparison.of(truth(), node).check();
    } catch (IOException e) {
      throw new AssertionError(String.valueOf(e.getMessage()), e);
    }
  }

  /** The same of what {@code bindery query link} prints, at once. */
  void requireAgreement() throws IOException {
    for (Node node : nodes) {
      Comparison.of(truth(), node, program).check();
    }
  }

  /** The last that everything here has said. */
  private String tails() {
    StringBuilder text = new StringBuilder();
    feeders.forEach(feeder -> text.append(feeder.tail()));
    nodes.forEach(node -> text.append(node.daemon().tail()));
    keas.forEach(kea -> text.append(kea.daemon().tail()));
    return text.append('\n').toString();
  }

  @Override
  public void close() {
    feeders.forEach(Daemon::close);
    keas.forEach(Kea::close);
    nodes.forEach(node -> node.daemon().close());
  }
}

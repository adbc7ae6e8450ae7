package bindery.deploy.fault;

import bindery.apiclient.AdminClient;
import bindery.apiclient.ApiException;
import bindery.apiclient.LinkClient;
import bindery.apiclient.ServerList;
import bindery.deploy.judge.BackupCheck;
import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.cluster.Ports;
import bindery.deploy.testbed.network.SimulatedNetwork;
import bindery.deploy.testbed.process.FaultRunReport;
import bindery.deploy.testbed.process.LoopDisk;
import bindery.deploy.testbed.process.SystemCommands;
import bindery.model.HostPort;
import bindery.v1.BeginHashResponse;
import bindery.v1.ChangeMembersRequest;
import bindery.v1.HashResponse;
import bindery.v1.MemberAddress;
import bindery.v1.MemberStatus;
import bindery.v1.ReplaceMember;
import bindery.v1.Role;
import bindery.v1.StatusResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * Runs packaged nodes on separate simulated hosts for fault injection. A supervisor thread restarts
 * nodes that exit on their own. Thread-safe.
 *
 * <p>The system property {@code fault.nodes} sets the number of nodes, and {@code fault.rtt} the
 * round-trip time between them in milliseconds. Only {@link FaultRun} supports more than three
 * nodes.
 */
final class FaultCluster implements AutoCloseable {
  static final int HOSTS = Integer.getInteger("fault.nodes", 3);

  static final int API_PORT = Ports.STANDARD.api();
  static final int RAFT_PORT = Ports.STANDARD.raft();
  static final int QUERY_PORT = Ports.STANDARD.leasequery();

  private static final Duration ROUND_TRIP = Duration.ofMillis(Long.getLong("fault.rtt", 0));
  private static final Duration CALL_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration CHANGE_TIMEOUT = Duration.ofMinutes(2);
  private static final Duration HASH_TIMEOUT = Duration.ofMinutes(1);
  private static final Duration HEALTHY_TIMEOUT = Duration.ofMinutes(4);
  private static final long POLL_MILLIS = 500;
  private static final int EXITS_MAX = 2;

  private final PackagedProgram program;
  private final PackagedProgram initialProgram;
  private final Path directory;
  private final FaultRunReport report;
  private final SimulatedNetwork network;
  private final Map<Integer, SupervisedNode> nodes = new HashMap<>();
  private final Map<Integer, LoopDisk> disks = new HashMap<>();
  private final Map<Integer, PackagedProgram> programs = new HashMap<>();
  private int nameCounter;
  private volatile boolean isClosed;
  private final Thread supervisor = new Thread(this::supervise, "supervisor");

  private FaultCluster(
      PackagedProgram program,
      PackagedProgram initialProgram,
      Path directory,
      FaultRunReport report)
      throws IOException {
    this.program = program;
    this.initialProgram = initialProgram;
    this.directory = directory;
    this.report = report;
    network = SimulatedNetwork.of(HOSTS);
    if (!ROUND_TRIP.isZero()) {
      Duration measured = network.delay(ROUND_TRIP, directory.resolve("delay.log"));
      report.log("round-trip time between the nodes: " + measured.toMillis() + " ms");
    }
    for (int host = 1; host <= HOSTS; host++) {
      Path home = directory.resolve("h" + host);
      Files.createDirectories(home);
      disks.put(host, new LoopDisk(home));
      nodes.put(host, newNode(host));
    }
  }

  /** Starts all nodes and waits until they are healthy. */
  static FaultCluster start(PackagedProgram program, Path directory, FaultRunReport report)
      throws IOException, InterruptedException {
    return start(program, program, directory, report);
  }

  /** Starts all nodes with {@code initialProgram}, which {@link #setUpgraded} replaces. */
  static FaultCluster start(
      PackagedProgram program,
      PackagedProgram initialProgram,
      Path directory,
      FaultRunReport report)
      throws IOException, InterruptedException {
    FaultCluster cluster = new FaultCluster(program, initialProgram, directory, report);
    for (SupervisedNode node : cluster.all()) {
      node.configure(cluster.all(), false);
      node.start();
    }
    cluster.supervisor.setDaemon(true);
    cluster.supervisor.start();
    cluster.awaitHealthy();
    return cluster;
  }

  private SupervisedNode newNode(int host) {
    String name = "n" + ++nameCounter;
    LoopDisk disk = Objects.requireNonNull(disks.get(host));
    PackagedProgram installed = programs.getOrDefault(host, initialProgram);
    return new SupervisedNode(installed, directory.resolve(name), host, name, disk);
  }

  /** Installs this build or the initial program on a host, for its next start and later nodes. */
  void setUpgraded(int host, boolean isUpgraded) {
    PackagedProgram installed = isUpgraded ? program : initialProgram;
    synchronized (this) {
      programs.put(host, installed);
    }
    node(host).setProgram(installed);
  }

  SimulatedNetwork network() {
    return network;
  }

  synchronized SupervisedNode node(int host) {
    return Objects.requireNonNull(nodes.get(host));
  }

  synchronized List<SupervisedNode> all() {
    return List.copyOf(nodes.values());
  }

  private void supervise() {
    try {
      while (!isClosed) {
        for (SupervisedNode node : all()) {
          if (node.hasExitedUnexpectedly()) {
            node.recordUnexpectedExit();
            report.increment("ended_by_itself");
            report.log(node.name() + " exited on its own: " + node.lastError());
            TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
            if (!isClosed && node.hasExitedUnexpectedly()) {
              node.start();
            }
          }
        }
        TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static ServerList server(int host) {
    return new ServerList(List.of(new HostPort(SimulatedNetwork.address(host), API_PORT)));
  }

  private interface Call<T> {
    T run(AdminClient client) throws ApiException, InterruptedException;
  }

  private static <T> T call(int host, Duration timeout, Call<T> call)
      throws ApiException, InterruptedException {
    try (ServerList servers = server(host)) {
      return call.run(new AdminClient(servers, timeout));
    }
  }

  /** Returns the status of a host's node; empty if it does not answer. */
  Optional<StatusResponse> status(int host) throws InterruptedException {
    try {
      return Optional.of(call(host, CALL_TIMEOUT, AdminClient::status));
    } catch (ApiException e) {
      return Optional.empty();
    }
  }

  /** Returns the host of the leader with the highest term; empty if none is known. */
  Optional<Integer> leader() throws InterruptedException {
    long term = -1;
    Optional<Integer> leader = Optional.empty();
    for (int host = 1; host <= HOSTS; host++) {
      if (!node(host).isUp()) {
        continue;
      }
      Optional<StatusResponse> status = status(host);
      if (status.isPresent()
          && status.get().getRole() == Role.LEADER
          && status.get().getTerm() > term) {
        term = status.get().getTerm();
        leader = Optional.of(host);
      }
    }
    return leader;
  }

  /** Creates the link of each feeder. */
  void putLinks(int feeders) throws ApiException, InterruptedException {
    try (ServerList servers = server(1)) {
      for (int feeder = 1; feeder <= feeders; feeder++) {
        new LinkClient(servers, CHANGE_TIMEOUT)
            .put(GroupEncoding.link(feeder), OptionalLong.empty());
      }
    }
  }

  /**
   * Waits until every node is a leader or follower and has applied all that was committed when it
   * was polled. Replaces a node that keeps exiting because it lost data, or that is no longer
   * repaired.
   *
   * @return the remaining problem after 4 minutes; empty on success
   */
  Optional<String> awaitHealthy() throws IOException, InterruptedException {
    long deadlineNanos = System.nanoTime() + HEALTHY_TIMEOUT.toNanos();
    String problem = "";
    do {
      problem = findProblem();
      if (problem.isEmpty()) {
        return Optional.empty();
      }
      for (SupervisedNode node : all()) {
        // Its files were damaged, or it reports that a full disk lost its term and vote.
        boolean isLost = !node.damage().isEmpty() || node.lastError().contains("member replace");
        if (isLost
            && (node.unexpectedExits() > EXITS_MAX || node.hasLogged("repaired too often"))) {
          report.increment(node.damage().isEmpty() ? "vote_lost" : "damage_found_later");
          report.log(node.name() + " found " + node.damage() + ": " + node.lastError());
          Optional<String> failed = replace(node.host());
          if (failed.isPresent()) {
            return failed;
          }
        }
      }
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    } while (System.nanoTime() - deadlineNanos < 0);
    return Optional.of(problem);
  }

  private String findProblem() throws InterruptedException {
    long committed = 0;
    List<StatusResponse> all = new ArrayList<>();
    for (int host = 1; host <= HOSTS; host++) {
      Optional<StatusResponse> status = status(host);
      if (status.isEmpty()) {
        return node(host).name() + " does not respond";
      }
      committed = Math.max(committed, status.get().getCommittedIndex());
      all.add(status.get());
    }
    if (leader().isEmpty()) {
      return "no leader";
    }
    for (StatusResponse status : all) {
      Optional<StatusResponse> now = status(host(status.getNode()));
      if (now.isEmpty() || now.get().getRevision() < committed) {
        return status.getNode() + " has not reached index " + committed;
      }
      if (status.getWarningsList().stream()
          .anyMatch(text -> text.contains("a file of the store is"))) {
        return status.getNode() + " is not repaired: " + status.getWarningsList();
      }
      if (status.getRole() != Role.LEADER && status.getRole() != Role.FOLLOWER) {
        return status.getNode() + " is " + status.getRole();
      }
      if (status.getMembersList().stream().filter(member -> !member.getLearner()).count()
          != HOSTS) {
        return status.getNode() + " lists the members " + names(status.getMembersList());
      }
    }
    return "";
  }

  private int host(String name) {
    return all().stream().filter(node -> node.name().equals(name)).findFirst().orElseThrow().host();
  }

  private static List<String> names(List<MemberStatus> members) {
    return members.stream().map(MemberStatus::getName).toList();
  }

  /** Returns the next host, wrapping around. */
  static int next(int host) {
    return host % HOSTS + 1;
  }

  /**
   * Requests a leadership transfer at a host, and returns whether it succeeded.
   *
   * @param target the new leader's name; empty for the best candidate
   */
  boolean transferLeadership(int viaHost, String target) throws InterruptedException {
    return change(viaHost, ChangeMembersRequest.newBuilder().setMoveLeader(target).build())
        .isEmpty();
  }

  private Optional<String> change(int viaHost, ChangeMembersRequest request)
      throws InterruptedException {
    try {
      call(viaHost, CHANGE_TIMEOUT, client -> client.changeMembers(request));
      return Optional.empty();
    } catch (ApiException e) {
      return Optional.of(String.valueOf(e.getMessage()));
    }
  }

  /**
   * Permanently replaces a host's node with an empty one under a new name.
   *
   * @return the error; empty on success
   */
  Optional<String> replace(int host) throws IOException, InterruptedException {
    SupervisedNode replaced = node(host);
    replaced.kill();
    SystemCommands.run("rm -rf " + replaced.dataDirectory());
    SupervisedNode joiningNode;
    synchronized (this) {
      joiningNode = newNode(host);
      List<SupervisedNode> members = new ArrayList<>(all());
      members.remove(replaced);
      members.add(joiningNode);
      joiningNode.configure(members, true);
      nodes.put(host, joiningNode);
    }
    joiningNode.start();
    MemberAddress address =
        MemberAddress.newBuilder()
            .setName(joiningNode.name())
            .setRaftAddress(SimulatedNetwork.address(host) + ":" + RAFT_PORT)
            .build();
    ChangeMembersRequest request =
        ChangeMembersRequest.newBuilder()
            .setReplace(ReplaceMember.newBuilder().setName(replaced.name()).setNewcomer(address))
            .build();
    long deadlineNanos = System.nanoTime() + HEALTHY_TIMEOUT.toNanos();
    Optional<String> problem = Optional.empty();
    do {
      TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
      problem = change(host % HOSTS + 1, request);
      if (problem.isEmpty()
          || status(host % HOSTS + 1).filter(this::isMembershipComplete).isPresent()) {
        return Optional.empty();
      }
    } while (System.nanoTime() - deadlineNanos < 0);
    return problem;
  }

  // Returns whether all members are voters and are current nodes.
  private boolean isMembershipComplete(StatusResponse status) {
    return status.getMembersList().stream()
        .allMatch(
            member ->
                !member.getLearner()
                    && all().stream().anyMatch(node -> node.name().equals(member.getName())));
  }

  /**
   * Returns each node's content hash at one common revision, by host. Each node is queried
   * directly.
   */
  Map<Integer, HashResponse> hashes() throws ApiException, InterruptedException {
    BeginHashResponse hashSession = call(1, HASH_TIMEOUT, AdminClient::beginHash);
    Map<Integer, HashResponse> hashes = new HashMap<>();
    for (int host = 1; host <= HOSTS; host++) {
      hashes.put(host, call(host, HASH_TIMEOUT, client -> client.hash(hashSession)));
    }
    return hashes;
  }

  /** Returns the errors that a host's node finds in its store. */
  List<String> verify(int host) throws ApiException, InterruptedException {
    return call(host, HASH_TIMEOUT, AdminClient::verify).getFaultsList();
  }

  /** Ends a drill with the {@link BackupCheck}. */
  void checkBackup() throws IOException, InterruptedException {
    BackupCheck.run(
        program, directory, SimulatedNetwork.address(leader().orElse(1)) + ":" + API_PORT);
  }

  @Override
  public void close() {
    isClosed = true;
    supervisor.interrupt();
    all().forEach(SupervisedNode::kill);
  }
}

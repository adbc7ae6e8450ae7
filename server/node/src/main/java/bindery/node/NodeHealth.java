package bindery.node;

import bindery.admin.health.ClusterHealth;
import bindery.admin.health.DroppedLogCheck;
import bindery.admin.health.FeederActivity;
import bindery.admin.health.HealthCheck;
import bindery.admin.health.HealthCheck.CheckType;
import bindery.admin.health.ProblemMonitor;
import bindery.admin.health.Readiness;
import bindery.admin.health.ReplicaHealthChecks;
import bindery.admin.health.RequestorDiagnostics;
import bindery.admin.health.ServerNotes;
import bindery.leasequery.LeasequeryServer;
import bindery.logging.ProcessLog;
import bindery.node.config.ConfigReloader;
import bindery.peer.v1.StoreState;
import bindery.query.WithheldReason;
import bindery.raft.Replica;
import bindery.raft.StoreScrubber;
import bindery.raft.model.ReplicaStatus;
import bindery.store.StoreView;
import bindery.v1.Problem;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Runs the health checks of a node throughout its lifecycle. Thread-safe. */
final class NodeHealth implements Readiness {
  private final Supplier<Node.State> state;
  private final DroppedLogCheck droppedLog = new DroppedLogCheck();
  private volatile @Nullable Replica replica;
  private volatile @Nullable HostChecks host;
  private volatile @Nullable NodeTls tls;
  private volatile @Nullable StoreScrubber scrubber;
  private volatile @Nullable LeasequeryServer leasequeryServer;
  private volatile @Nullable ProblemMonitor problems;
  private volatile @Nullable ConfigReloader configReloader;

  // The checks that can only warn, in the order of /readyz.
  private final List<Advisory> advisories =
      List.of(
          new Advisory(
              Shown.ALSO_AS_WARNING, unused -> Stream.ofNullable(host).map(HostChecks::disk)),
          new Advisory(Shown.AS_CHECK, this::feedAndClockChecks),
          new Advisory(Shown.AS_CHECK, NodeHealth::upgradeCheck),
          new Advisory(Shown.ALSO_AS_WARNING, unused -> storeCheck()),
          new Advisory(Shown.AS_CHECK, unused -> Stream.ofNullable(tls).map(NodeTls::healthCheck)),
          new Advisory(Shown.ALSO_AS_WARNING, unused -> configCheck()),
          new Advisory(Shown.ALSO_AS_WARNING, unused -> logCheck()),
          new Advisory(Shown.ALSO_AS_WARNING, NodeHealth::requestorsCheck));

  private record Advisory(Shown shown, Function<Replica, Stream<HealthCheck>> checks) {}

  private enum Shown {
    AS_CHECK,
    /** Also runs while the node starts or stops, so it must not read the store. */
    ALSO_AS_WARNING
  }

  NodeHealth(Supplier<Node.State> state) {
    this.state = state;
  }

  void monitor(Replica started) {
    host = HostChecks.start(started);
    replica = started;
  }

  /** Makes readiness depend on this server listening. */
  void monitor(LeasequeryServer started) {
    leasequeryServer = started;
  }

  void monitor(StoreScrubber started) {
    scrubber = started;
  }

  void monitor(ProblemMonitor started) {
    problems = started;
  }

  void monitor(ConfigReloader started) {
    configReloader = started;
  }

  void monitor(NodeTls started) {
    tls = started;
  }

  @Override
  public List<HealthCheck> readinessChecks() {
    Node.State current = state.get();
    Replica running = replica;
    String text = "the node is " + String.valueOf(current).toLowerCase(Locale.ROOT);
    if (current != Node.State.SERVING || running == null) {
      return List.of(HealthCheck.failed(CheckType.START, text));
    }
    List<HealthCheck> checks = new ArrayList<>();
    LeasequeryServer leasequery = leasequeryServer;
    checks.add(
        leasequery != null && leasequery.isListening()
            ? HealthCheck.ok(CheckType.START, text)
            : HealthCheck.failed(
                CheckType.START,
                "the leasequery port is not open yet; it opens as soon as the node can answer"
                    + " queries"));
    checks.addAll(ReplicaHealthChecks.readinessChecks(running.status()));
    return checks;
  }

  @Override
  public List<HealthCheck> advisoryChecks() {
    return state.get() == Node.State.SERVING ? run(advisories.stream()).toList() : List.of();
  }

  @Override
  public boolean isStopping() {
    return state.get() == Node.State.STOPPING;
  }

  /** Returns the problems that the node's status lists as warnings. */
  List<String> warnings() {
    Stream<Advisory> listed =
        advisories.stream().filter(each -> each.shown() == Shown.ALSO_AS_WARNING);
    return Stream.concat(run(listed), readinessChecks().stream())
        .filter(check -> !check.isOk())
        .map(HealthCheck::text)
        .toList();
  }

  private Stream<HealthCheck> run(Stream<Advisory> selected) {
    Replica running = replica;
    return running == null
        ? Stream.empty()
        : selected.flatMap(each -> each.checks().apply(running));
  }

  private Stream<HealthCheck> feedAndClockChecks(Replica running) {
    ProblemMonitor monitor = Objects.requireNonNull(problems, "the node is serving");
    ReplicaStatus status = running.status();
    try (StoreView view = running.store().view()) {
      return Stream.concat(
          Stream.of(
              ReplicaHealthChecks.feed(status, view, monitor.sourceProblems(view)),
              ReplicaHealthChecks.clock(status, view, FeederActivity.of(running))),
          Stream.of(
                  ReplicaHealthChecks.neverFed(status, view),
                  ReplicaHealthChecks.dataLost(view),
                  ServerNotes.check(view.sources()))
              .flatMap(Optional::stream));
    }
  }

  private static Stream<HealthCheck> upgradeCheck(Replica running) {
    try (StoreView view = running.store().view()) {
      return ReplicaHealthChecks.upgrade(view.level(), running.store().levelSupported()).stream();
    }
  }

  private Stream<HealthCheck> storeCheck() {
    return Optional.ofNullable(scrubber).flatMap(StoreScrubber::problem).stream()
        .map(text -> HealthCheck.warning(CheckType.STORE, text));
  }

  private Stream<HealthCheck> configCheck() {
    Optional<HealthCheck> file =
        Optional.ofNullable(configReloader)
            .flatMap(ConfigReloader::problem)
            .map(text -> HealthCheck.warning(CheckType.CONFIG, text));
    List<Problem> members =
        Optional.ofNullable(host).map(HostChecks::memberProblems).orElse(List.of());
    if (members.isEmpty()) {
      return file.stream();
    }
    Stream<Problem> ofFile = file.stream().flatMap(check -> check.problems().stream());
    return Stream.of(
        HealthCheck.warning(CheckType.CONFIG, Stream.concat(ofFile, members.stream()).toList()));
  }

  private Stream<HealthCheck> logCheck() {
    long dropped = ProcessLog.droppedQueryLines() + ProcessLog.droppedOtherLines();
    return droppedLog.run(dropped, System.nanoTime()).stream();
  }

  private static Stream<HealthCheck> requestorsCheck(Replica running) {
    return Stream.of(
        RequestorDiagnostics.check(
            ReplicaHealthChecks.reachableReports(running.status()).values()));
  }

  @Override
  public Optional<String> queryObstacle(boolean needsQuorum) {
    Optional<String> unready = Readiness.super.queryObstacle(needsQuorum);
    Replica running = replica;
    LeasequeryServer leasequery = leasequeryServer;
    if (running == null
        || leasequery == null
        || state.get() != Node.State.SERVING
        || !leasequery.isListening()) {
      return unready;
    }
    // A member that is ready has newer data, and should get the queries.
    if (unready.isPresent()
        && (needsQuorum || !leasequery.allowsStaleRead() || isOtherMemberReady(running))) {
      return unready;
    }
    if (running.storeHealth().hasWrongContent()
        || (running.storeHealth().state() != StoreState.INTACT && isIntactMemberReady(running))) {
      return Optional.of("the store is damaged, and waits for a repair");
    }
    try (StoreView view = running.store().view()) {
      // The plain check must still pass: if the DHCPv6 server is down too, only nodes can answer.
      ProblemMonitor monitor = problems;
      if (needsQuorum && monitor != null && monitor.isDataOutdated(view)) {
        return Optional.of(
            "no source is being fed, so the data may be outdated (see bindery source list)");
      }
      return WithheldReason.forAllQueries(view)
          .map(reason -> "no source has completed its first resync");
    }
  }

  private static boolean isOtherMemberReady(Replica running) {
    return running.status().members().stream()
        .anyMatch(member -> !member.self() && ClusterHealth.isReady(member));
  }

  private static boolean isIntactMemberReady(Replica running) {
    return running.status().members().stream()
        .filter(ClusterHealth::isReady)
        .flatMap(member -> member.report().stream())
        .anyMatch(report -> report.getStore() == StoreState.INTACT);
  }
}

package bindery.simulator.cluster;

import bindery.admin.health.FeederActivity;
import bindery.admin.health.HealthCheck;
import bindery.admin.health.IdQueryTracker;
import bindery.admin.health.NodeReporter;
import bindery.admin.health.ProblemMonitor;
import bindery.admin.health.SourceDiagnostics;
import bindery.admin.health.SourceWarning;
import bindery.feed.FeedService;
import bindery.feed.SessionRegistry;
import bindery.log.v1.Feeder;
import bindery.log.v1.Source;
import bindery.model.Duid;
import bindery.model.Ipv6Address;
import bindery.query.Answer;
import bindery.query.AnswerFactory;
import bindery.query.QueryScope;
import bindery.raft.model.ProposalPriority;
import bindery.raft.task.JobDriver;
import bindery.simulator.time.Program;
import bindery.store.BindingStore;
import bindery.store.StoreView;
import bindery.v1.AdminGrpc;
import bindery.v1.FeederConnection;
import bindery.v1.SourceStatus;
import bindery.v1.StatusRequest;
import bindery.v1.StatusResponse;
import bindery.wire.ClientData;
import bindery.wire.LeaseQuery;
import bindery.wire.MalformedMessageException;
import bindery.wire.ReplyDecoder;
import bindery.wire.ServerMessage;
import io.grpc.ServerMethodDefinition;
import io.grpc.stub.StreamObserver;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Holds the parts of a node from its start until it is killed. */
final class NodeProcess {
  private static final Duid ROUTER = Duid.parse("00:03:00:01:02:ff:00:00:00:01");
  private static final int OPTION_LQ_RELAY_DATA = 47;
  // A sweep needs three ticks.
  private static final int JOB_TICKS = 4;

  private final Program program;
  private final LocalReplica replica;
  private final ProblemMonitor problems;
  private final NodeReporter reporter;
  private final JobDriver jobs;
  private final AnswerFactory answers;
  private final Map<String, ServerMethodDefinition<?, ?>> methods = new HashMap<>();
  private final byte[] page = new byte[4 * Answer.PAGE_BYTES_MIN];

  @SuppressWarnings("NullAway") // a query brings its read point, so the answers need no gate
  NodeProcess(Program program, LocalReplica replica) {
    this.program = program;
    this.replica = replica;
    BindingStore store = replica.store();
    SessionRegistry sessions = new SessionRegistry(program::nanoTime);
    problems = ProblemMonitor.start(replica, program);
    reporter =
        NodeReporter.start(
            replica, List::<HealthCheck>of, sessions, new IdQueryTracker(), problems, program);
    jobs =
        new JobDriver(
            store,
            (command, timeout) -> replica.propose(command, ProposalPriority.BULK),
            () -> true,
            Runnable::run);
    answers =
        new AnswerFactory(
            null, store::view, Runnable::run, program::nanoTime, Duration.ZERO, Set.of(), e -> {});

    Stream.of(FeedService.of(replica, sessions, new PrometheusRegistry(), program), new Admin())
        .flatMap(service -> service.bindService().getMethods().stream())
        .forEach(method -> methods.put(method.getMethodDescriptor().getFullMethodName(), method));
  }

  /**
   * Reports what a feeder or an import reads of the status. Without the jobs, it does not wait for
   * a sweep.
   */
  private final class Admin extends AdminGrpc.AdminImplBase {
    @Override
    public void status(StatusRequest request, StreamObserver<StatusResponse> response) {
      try (StoreView view = replica.trustedView()) {
        response.onNext(
            StatusResponse.newBuilder()
                .setNode(LocalReplica.NAME)
                .setLeader(LocalReplica.NAME)
                .setLevel(view.level())
                .setRevision(view.revision())
                .addAllSources(view.sources().stream().map(this::describe).toList())
                .build());
      }
      response.onCompleted();
    }

    private SourceStatus describe(Source source) {
      FeederActivity activity = FeederActivity.of(replica);
      SourceStatus.Builder status = SourceStatus.newBuilder().setName(source.getName());
      for (Feeder feeder : source.getFeedersList()) {
        status
            .addFeedersBuilder()
            .setName(feeder.getName())
            .setLongRunning(
                activity
                    .connection(source, feeder)
                    .map(FeederConnection::getLongRunning)
                    .orElse(false));
      }
      return status.build();
    }
  }

  Program program() {
    return program;
  }

  LocalReplica replica() {
    return replica;
  }

  ServerMethodDefinition<?, ?> method(String fullName) {
    return Objects.requireNonNull(methods.get(fullName), fullName);
  }

  void runJobs() {
    replica.advanceTimeIfIdle();
    for (int i = 0; i < JOB_TICKS; i++) {
      jobs.tick();
    }
  }

  void publishReport() {
    reporter.publish();
  }

  StoreView view() {
    StoreView view = replica.trustedView();
    view.setReadTime(program.millis(), program.millis());
    return view;
  }

  List<SourceWarning> warnings() {
    publishReport();
    try (StoreView view = view()) {
      return problems.sourceProblems(view);
    }
  }

  boolean warnsInLookups() {
    try (StoreView view = view()) {
      return !SourceDiagnostics.lookupWarnings(view, FeederActivity.of(replica)).isEmpty();
    }
  }

  Optional<List<ClientData>> queryByLink(Ipv6Address link) {
    var unused = answers.loadServerId();
    LeaseQuery query = LeaseQuery.byLink(1, ROUTER, link).requesting(List.of(OPTION_LQ_RELAY_DATA));
    List<ClientData> clients = new ArrayList<>();
    try (Answer answer = answers.start(query, QueryScope.ALL, replica.readPoint())) {
      while (!answer.hasEnded()) {
        decodePage(answer.fill(page), clients);
      }
      boolean isSuccess =
          answer.result() == Answer.Result.ANSWERED || answer.result() == Answer.Result.EMPTY;
      return isSuccess ? Optional.of(clients) : Optional.empty();
    } catch (MalformedMessageException e) {
      throw new IllegalStateException("the node's answer is malformed", e);
    }
  }

  // Each message follows its length of two bytes.
  private void decodePage(int end, List<ClientData> clients) throws MalformedMessageException {
    int offset = 0;
    while (offset < end) {
      int size = ((page[offset] & 0xff) << 8) | (page[offset + 1] & 0xff);
      ServerMessage message = ReplyDecoder.decode(page, offset + 2, size, ROUTER);
      if (message instanceof ServerMessage.Reply reply) {
        reply.clientData().ifPresent(clients::add);
      } else if (message instanceof ServerMessage.Data data) {
        clients.add(data.clientData());
      }
      offset += 2 + size;
    }
  }
}

package bindery.raft.propose;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.GeneratedCases;
import bindery.base.BackgroundRunner;
import bindery.base.Member;
import bindery.log.v1.Command;
import bindery.log.v1.Identity;
import bindery.log.v1.Result;
import bindery.log.v1.SetCluster;
import bindery.peer.v1.ProposeReply;
import bindery.peer.v1.ProposeReply.Outcome;
import bindery.peer.v1.ProposeRequest;
import bindery.raft.ProposalSender;
import bindery.raft.TestCluster;
import bindery.raft.model.Leadership;
import bindery.raft.model.ProposalException;
import bindery.raft.model.ProposalPriority;
import bindery.raft.peer.Peers;
import bindery.store.row.Schema;
import com.google.protobuf.ByteString;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.AbstractExecutorService;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.ratis.thirdparty.io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs the dispatcher and its flow control on one thread, with a simulated clock, log and follower.
 */
final class ProposalDispatcherTest implements Leadership {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final Command SMALL = TestCluster.paddedCommand(100);
  private static final Command LARGE = TestCluster.paddedCommand(60_000);

  private record Append(long call, CompletableFuture<ProposeReply> reply) {}

  private final EmbeddedChannel timer = new EmbeddedChannel(); // its event loop has a manual clock
  private final Deque<Runnable> tasks = new ArrayDeque<>();
  private final List<Append> appends = new ArrayList<>();
  private final Set<Long> applied = new HashSet<>();
  private final Set<Long> maybeLogged = new HashSet<>();
  private final List<CompletableFuture<Result>> results = new ArrayList<>();
  private final ByteString forwardingClient = ProposalSender.newClientId();
  private final ProposalDispatcher dispatcher;
  private long nanos;
  private long followerIndex;
  private int accepted;
  private int completions;
  private boolean isLeader = true;
  private boolean isBootstrapped = true;

  ProposalDispatcherTest() {
    timer.freezeTime();
    FlowControl flowControl =
        new FlowControl(
            (client, call, message) -> {
              assertThat(appends).as("attempts in flight").noneMatch(each -> each.call() == call);
              appends.add(new Append(call, new CompletableFuture<>()));
              return appends.get(appends.size() - 1).reply();
            },
            this,
            (quota, onReport) -> {
              quota.setFollowers(List.of(new Member("n2", "b:1")));
              quota.report("n2", followerIndex, 1_000_000, nanos);
            },
            applied::size,
            TIMEOUT.dividedBy(2),
            new BackgroundRunner(timer.eventLoop()),
            new QueuedExecutor(),
            () -> nanos);
    dispatcher =
        new ProposalDispatcher(
            flowControl,
            this,
            new Peers("n1", List.of(new Member("n1", "a:1")), Optional.empty()),
            new BackgroundRunner(timer.eventLoop()),
            completion -> {
              completions++;
              completion.run();
            },
            TIMEOUT,
            new CommandLimits(Schema.LEVEL_SUPPORTED),
            new BootstrapGate(() -> isBootstrapped));
  }

  @Override
  public boolean isLeader() {
    return isLeader;
  }

  @Override
  public Optional<String> leader() {
    return isLeader ? Optional.of("n1") : Optional.empty();
  }

  private void advance(long millis) {
    nanos += TimeUnit.MILLISECONDS.toNanos(millis);
    timer.advanceTimeBy(millis, TimeUnit.MILLISECONDS);
    timer.runScheduledPendingTasks();
    while (!tasks.isEmpty()) {
      tasks.remove().run();
    }
  }

  /** Proposes a command. The result of call number N is at index N - 1. */
  private boolean propose(Command command, ProposalPriority priority) {
    CompletableFuture<Result> result = dispatcher.propose(command, priority);
    if (result.isDone()) {
      assertThat(accepted - completions).isEqualTo(ProposalDispatcher.IN_FLIGHT_MAX);
      return false;
    }
    accepted++;
    return results.add(result);
  }

  private void reply(int index, Outcome outcome) {
    Append append = appends.remove(index);
    if (outcome == Outcome.APPLIED) {
      applied.add(append.call());
    }
    if (outcome == Outcome.APPLIED || outcome == Outcome.UNKNOWN) {
      maybeLogged.add(append.call());
    }
    append.reply().complete(ProposeReply.newBuilder().setOutcome(outcome).build());
  }

  private void runHealthy(Duration time) {
    for (long millis = 0; millis < time.toMillis(); millis += 10) {
      while (!appends.isEmpty()) {
        reply(0, Outcome.APPLIED);
      }
      followerIndex = applied.size();
      advance(10);
    }
  }

  private void setLeader(boolean leads) {
    isLeader = leads;
    dispatcher.leaderChanged();
  }

  static IntStream seeds() {
    return IntStream.range(0, GeneratedCases.count(30));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void randomFailures_completeEachProposalOnceAndTruthfully(int seed) {
    Random random = new Random(seed);
    for (int step = 0; step < 2_000; step++) {
      int roll = random.nextInt(100);
      if (roll < 40) {
        var unused =
            propose(
                random.nextBoolean() ? SMALL : LARGE,
                random.nextBoolean() ? ProposalPriority.LIVE : ProposalPriority.BULK);
      } else if (roll < 70 && !appends.isEmpty()) {
        List<Outcome> failures = List.of(Outcome.UNKNOWN, Outcome.NOT_TAKEN, Outcome.OVERLOADED);
        reply(
            random.nextInt(appends.size()),
            roll < 60 ? Outcome.APPLIED : failures.get(random.nextInt(failures.size())));
      } else if (roll < 74) {
        followerIndex = applied.size();
      } else if (roll == 74) {
        setLeader(random.nextInt(4) > 0);
      } else {
        advance(roll == 99 ? random.nextInt(1_500) : random.nextInt(20));
      }
    }
    setLeader(true);
    runHealthy(TIMEOUT.multipliedBy(2));

    assertThat(completions).isEqualTo(accepted);
    assertThat(applied).isNotEmpty();
    for (long call = 1; call <= results.size(); call++) {
      assertThat(results.get((int) call - 1)).isDone();
      Throwable failure = results.get((int) call - 1).handle((result, error) -> error).join();
      if (failure == null) {
        assertThat(applied).contains(call);
      } else if (((ProposalException) failure).kind() != ProposalException.Kind.INDETERMINATE) {
        assertThat(maybeLogged).as("reported as not accepted").doesNotContain(call);
      }
    }
    assertNothingLeaked();
  }

  private static Command bootstrap(int level) {
    return Command.newBuilder()
        .setLevel(level)
        .setSetCluster(
            SetCluster.newBuilder()
                .setLevel(level)
                .setIdentity(Identity.newBuilder().setCluster("test")))
        .build();
  }

  private CompletableFuture<ProposeReply> forward(long call, Command command) {
    CompletableFuture<ProposeReply> reply = new CompletableFuture<>();
    dispatcher.appendForwarded(
        ProposeRequest.newBuilder()
            .setClient(forwardingClient)
            .setCall(call)
            .setCommand(command.toByteString())
            .build(),
        command,
        reply::complete);
    runHealthy(Duration.ofMillis(100));
    return reply;
  }

  @Test
  void newCluster_holdsOwnProposalsUntilTheBootstrapIsApplied() {
    isBootstrapped = false;
    CompletableFuture<Result> feed = dispatcher.propose(SMALL);
    CompletableFuture<Result> internal = dispatcher.proposeInternal(SMALL, TIMEOUT);
    CompletableFuture<Result> bootstrap =
        dispatcher.proposeInternal(bootstrap(Schema.LEVEL_SUPPORTED), TIMEOUT);

    runHealthy(TIMEOUT.dividedBy(2));
    assertThat(bootstrap).isCompleted();
    assertThat(applied).containsExactly(3L);

    isBootstrapped = true;
    runHealthy(Duration.ofSeconds(1));
    assertThat(feed).isCompleted();
    assertThat(internal).isCompleted();
  }

  @Test
  void newCluster_returnsForwardedProposalsForARetry() {
    isBootstrapped = false;
    assertThat(forward(1, SMALL).join().getOutcome()).isEqualTo(Outcome.NOT_TAKEN);
    assertThat(applied).isEmpty();

    isBootstrapped = true;
    assertThat(forward(1, SMALL).join().getOutcome()).isEqualTo(Outcome.APPLIED);
  }

  @Test
  void newCluster_neverBootstrapped_failsAProposalAtItsTimeoutAsNotLogged() {
    isBootstrapped = false;
    CompletableFuture<Result> held = dispatcher.propose(SMALL);

    runHealthy(TIMEOUT.multipliedBy(2));
    isBootstrapped = true;
    runHealthy(TIMEOUT);

    assertThat(held).isCompletedExceptionally();
    assertThat(held.handle((result, error) -> ((ProposalException) error).kind()))
        .isCompletedWithValue(ProposalException.Kind.NO_LEADER);
    assertThat(applied).isEmpty();
  }

  @Test
  void newCluster_forwardedBootstrapOfAnOldLevel_isRefused() {
    isBootstrapped = false;

    ProposeReply reply = forward(1, bootstrap(10)).join();

    assertThat(reply.getOutcome()).isEqualTo(Outcome.REFUSED);
    assertThat(reply.getMessage())
        .contains("bootstraps a cluster at level 10", "upgrade the member");
    assertThat(applied).isEmpty();
  }

  /** The whole in-flight limit is available again, and neither priority starves. */
  private void assertNothingLeaked() {
    assertThat(dispatcher.flowControl().waiting()).isZero();
    results.clear();
    for (int i = 0; i < ProposalDispatcher.IN_FLIGHT_MAX; i++) {
      assertThat(propose(LARGE, i % 2 == 0 ? ProposalPriority.LIVE : ProposalPriority.BULK))
          .isTrue();
    }
    runHealthy(TIMEOUT);
    assertThat(results).allSatisfy(result -> assertThat(result).isCompleted());
  }

  @Test
  void leaderThatDeclines_getsAttemptsWithAGrowingBackoff() {
    assertThat(propose(SMALL, ProposalPriority.LIVE)).isTrue();
    int attempts = 0;
    for (int millis = 0; millis < 1_000; millis++) {
      advance(1);
      if (!appends.isEmpty()) {
        attempts++;
        reply(0, Outcome.NOT_TAKEN);
      }
    }

    assertThat(attempts).isBetween(4, 10);
  }

  private final class QueuedExecutor extends AbstractExecutorService {
    @Override
    public void execute(Runnable task) {
      tasks.add(task);
    }

    @Override
    public void shutdown() {}

    @Override
    public List<Runnable> shutdownNow() {
      return List.of();
    }

    @Override
    public boolean isShutdown() {
      return false;
    }

    @Override
    public boolean isTerminated() {
      return false;
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) {
      return false;
    }
  }
}

package bindery.raft;

import bindery.model.FutureFailure;
import bindery.model.Member;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The handing over of the lead, from this node to another voter; one at a time. Each asks the other
 * voters first, and none goes to one that does not answer: until it is over nothing is taken. Any
 * thread.
 */
final class HandOver {
  private static final Logger LOG = LoggerFactory.getLogger(HandOver.class);
  private static final Duration ANSWER_MAX = Duration.ofSeconds(1);
  private static final Duration TAKE_MAX = Duration.ofSeconds(5);

  /** How long a node that leaves waits at most until another leads. */
  static final Duration MAX = ANSWER_MAX.plus(TAKE_MAX);

  private final Engine engine;
  private final TransferRequests transfers;
  private final MemberExchange exchange;
  private final String node;
  private final Duration takeMax;

  @GuardedBy("this") private CompletableFuture<String> underWay = CompletableFuture.completedFuture("");

  /** Picks the successor from what the other voters have just answered. */
  private interface Choice {
    String of(Map<String, MemberExchange.Heard> answered, long committed)
        throws ChangeRefusedException;
  }

  /**
   * Of the node of that name.
   *
   * @param electionTimeout what the others wait for without a leader before they elect one
   */
  HandOver(Engine engine, MemberExchange exchange, String node, Duration electionTimeout) {
    this.engine = engine;
    this.transfers = new TransferRequests(engine);
    this.exchange = exchange;
    this.node = node;
    Duration election = electionTimeout.multipliedBy(2);
    this.takeMax = election.compareTo(TAKE_MAX) < 0 ? election : TAKE_MAX;
  }

  /**
   * Has a voter lead. Blocks for some seconds at most.
   *
   * @param wanted its name; empty for the best by {@link Succession}. Nothing happens if it is this
   *     node
   * @throws ChangeRefusedException if there is none of that name, or it cannot lead
   * @throws ExecutionException if it does not take over within two election time-outs, 5 s at most
   */
  void to(String wanted)
      throws ChangeRefusedException, ExecutionException, TimeoutException, InterruptedException {
    if (wanted.equals(node)) {
      return;
    }
    try {
      var unused =
          begin(
                  (answered, committed) ->
                      wanted.isEmpty()
                          ? best(answered, committed, Set.of(), 1)
                          : fit(answered, committed, wanted))
              .get(most().toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException e) {
      if (FutureFailure.cause(e) instanceof ChangeRefusedException refused) {
        throw refused;
      }
      throw e;
    }
  }

  /**
   * Has the best voter lead, by {@link Succession}. Does not block.
   *
   * @param except who shall not
   * @param fitMin how many others have to be fit to lead, at least 1
   * @return who leads then; fails with a {@link ChangeRefusedException} if nobody can, and
   *     otherwise if it does not take over
   */
  CompletableFuture<String> toBest(Set<String> except, int fitMin) {
    return begin((answered, committed) -> best(answered, committed, except, fitMin));
  }

  /**
   * The same as this node is about to stop, so that the others need not miss a leader before they
   * elect one. Best effort; blocks for no longer than they would need without it.
   */
  void leave() {
    try {
      if (engine.isLeader() && engine.members().size() > 1) {
        String successor = toBest(Set.of(), 1).get(most().toMillis(), TimeUnit.MILLISECONDS);
        LOG.info("event=leadership_handed_over {} leads instead of {}", successor, node);
      }
    } catch (ExecutionException | TimeoutException | RuntimeException e) {
      LOG.warn(
          "event=leadership_left {} stops while it leads: {}",
          node,
          FutureFailure.cause(e).toString());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private Duration most() {
    return ANSWER_MAX.plus(takeMax);
  }

  private synchronized CompletableFuture<String> begin(Choice choice) {
    if (!underWay.isDone()) {
      return CompletableFuture.failedFuture(
          new ChangeRefusedException("another member is taking over already: ask again"));
    }
    // Read before the voters reply. The log continues to grow while a silent voter is awaited, so
    // a later index would make the others appear to be behind.
    long committed = engine.log().getLastCommittedIndex();
    underWay =
        exchange
            .ask(otherVoters(), ANSWER_MAX)
            .thenCompose(
                answered -> {
                  try {
                    return transfers.make(choice.of(answered, committed), takeMax);
                  } catch (ChangeRefusedException e) {
                    return CompletableFuture.failedFuture(e);
                  }
                });
    return underWay;
  }

  private String fit(Map<String, MemberExchange.Heard> answered, long committed, String wanted)
      throws ChangeRefusedException {
    MemberExchange.Heard heard = answered.get(wanted);
    if (heard == null || !heard.isNear(committed)) {
      throw new ChangeRefusedException(
          wanted + " cannot lead (expected a voter that is up and near the end of the log)");
    }
    return wanted;
  }

  private String best(
      Map<String, MemberExchange.Heard> answered, long committed, Set<String> except, int fitMin)
      throws ChangeRefusedException {
    List<String> heirs = Succession.heirs(answered, except, committed);
    if (heirs.size() < fitMin) {
      List<String> obstacles =
          otherVoters().stream()
              .filter(name -> !heirs.contains(name))
              .map(name -> obstacle(name, answered, committed, except))
              .toList();
      throw new ChangeRefusedException(
          "no other voter can lead: "
              + (obstacles.isEmpty() ? "there is none" : String.join(", ", obstacles)));
    }
    return heirs.get(0);
  }

  private String obstacle(
      String name, Map<String, MemberExchange.Heard> answered, long committed, Set<String> except) {
    MemberExchange.Heard heard = answered.get(name);
    if (heard == null) {
      return name + " does not answer";
    }
    if (except.contains(name)) {
      return name + " is stalled or poorly connected";
    }
    if (heard.isNear(committed)) {
      return name + " has a disk that is slow or full";
    }
    return name
        + " has applied "
        + heard.progress().getAppliedIndex()
        + " of "
        + committed
        + (heard.progress().getCatchingUp() ? " and fetches a copy" : "");
  }

  private List<String> otherVoters() {
    return engine.members().stream()
        .filter(member -> !member.isLearner() && !member.name().equals(node))
        .map(Member::name)
        .toList();
  }
}

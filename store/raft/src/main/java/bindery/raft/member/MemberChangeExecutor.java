package bindery.raft.member;

import bindery.base.Member;
import bindery.base.Quorum;
import bindery.peer.v1.Newcomer;
import bindery.peer.v1.ReconfigureReply;
import bindery.peer.v1.ReconfigureReply.Outcome;
import bindery.peer.v1.ReconfigureRequest;
import bindery.peer.v1.Replacement;
import bindery.peer.v1.Starts;
import bindery.raft.model.MemberChangeRefusedException;
import bindery.raft.peer.JoinInvitation;
import bindery.raft.peer.MemberAdmission;
import bindery.raft.peer.PeerHeartbeats;
import bindery.raft.peer.PeerSecurity;
import bindery.raft.peer.RevertDetector;
import bindery.raft.ratis.RatisServer;
import bindery.util.DaemonThreads;
import bindery.util.NetworkErrors;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Executes membership changes and leadership transfers on the leader, one at a time, and refuses
 * those that would cost the quorum.
 *
 * <p>A new member starts as a learner and is promoted once it has caught up, so that a majority
 * never depends on a lagging node. Each change adds or removes one voter. Ratis drops the old
 * voters from an uncommitted change when the leader changes, so a swap could leave two majorities
 * without a common member.
 *
 * <p>A change runs on a dedicated thread for at most {@value #CHANGE_MINUTES_MAX} min. Thread-safe.
 *
 * <p>A joining node accepts no Raft traffic until it is invited. A replacement removes a running
 * member last, and a dead one first. A member with the new node's address is removed before the
 * addition, because its messages would reach the new node. A half-committed change stops the
 * cluster, so each first polls the remaining voters, which takes up to 5 s while one is down.
 */
public final class MemberChangeExecutor implements AutoCloseable {
  static final long CHANGE_MINUTES_MAX = 60;

  private static final Logger LOG = LoggerFactory.getLogger(MemberChangeExecutor.class);
  private static final Duration HEARTBEAT_AGE_MAX = Duration.ofSeconds(5);
  private static final Duration SILENCE_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration CATCH_UP_TIMEOUT = Duration.ofMinutes(CHANGE_MINUTES_MAX);
  private static final long POLL_INTERVAL_MILLIS = 200;

  private final RatisServer ratis;
  private final MemberAdmission admission;
  private final PeerHeartbeats heartbeats;
  private final RevertDetector reverts;
  private final String node;
  private final LeadershipTransfer leadershipTransfer;
  private final PeerSecurity security;
  private final AtomicBoolean isInProgress = new AtomicBoolean();
  private final ExecutorService worker;

  public MemberChangeExecutor(
      RatisServer ratis,
      MemberAdmission admission,
      PeerHeartbeats heartbeats,
      RevertDetector reverts,
      LeadershipTransfer leadershipTransfer,
      PeerSecurity security,
      String node) {
    this.ratis = ratis;
    this.admission = admission;
    this.heartbeats = heartbeats;
    this.reverts = reverts;
    this.node = node;
    this.leadershipTransfer = leadershipTransfer;
    this.security = security;
    this.worker = Executors.newSingleThreadExecutor(new DaemonThreads("raft-members-" + node));
  }

  public CompletableFuture<ReconfigureReply> execute(ReconfigureRequest request) {
    if (!ratis.isLeaderReady()) {
      return CompletableFuture.completedFuture(
          reply(Outcome.NOT_LEADER, node + " is not the leader, or is not ready to lead yet"));
    }
    if (!isInProgress.compareAndSet(false, true)) {
      return CompletableFuture.completedFuture(
          reply(
              Outcome.REFUSED,
              "another membership change is in progress (expected one at a time); retry when it has"
                  + " finished"));
    }
    CompletableFuture<ReconfigureReply> done = new CompletableFuture<>();
    try {
      worker.execute(
          () -> {
            ReconfigureReply reply =
                reply(Outcome.UNKNOWN, "the membership change or leadership transfer failed");
            try {
              reply = attempt(request);
            } finally {
              isInProgress.set(false);
              done.complete(reply);
            }
          });
    } catch (RejectedExecutionException e) {
      done.complete(reply(Outcome.NOT_LEADER, node + " is stopping"));
    }
    return done;
  }

  private ReconfigureReply attempt(ReconfigureRequest request) {
    try {
      change(request);
      LOG.info(
          "event=members_changed completed a membership change or leadership transfer; the"
              + " members are now {}",
          ratis.members());
      return reply(Outcome.DONE, "");
    } catch (MemberChangeRefusedException e) {
      return reply(Outcome.REFUSED, String.valueOf(e.getMessage()));
    } catch (ExecutionException | TimeoutException | IOException | RuntimeException e) {
      LOG.warn(
          "event=members_unchanged a membership change or leadership transfer failed or"
              + " timed out: {}; check the result with bindery member list, then fix the cause"
              + " and retry",
          NetworkErrors.describe(e));
      return reply(
          Outcome.UNKNOWN,
          "the membership change or leadership transfer failed: " + NetworkErrors.describe(e));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return reply(Outcome.UNKNOWN, node + " is stopping");
    }
  }

  static ReconfigureReply reply(Outcome outcome, String message) {
    return ReconfigureReply.newBuilder().setOutcome(outcome).setMessage(message).build();
  }

  private void change(ReconfigureRequest request)
      throws MemberChangeRefusedException,
          IOException,
          ExecutionException,
          TimeoutException,
          InterruptedException {
    switch (request.getChangeCase()) {
      case ADD -> add(request.getAdd());
      case PROMOTE -> promote(request.getPromote());
      case REMOVE -> remove(request.getRemove());
      case REPLACE -> replace(request.getReplace());
      case MOVE_LEADER -> {
        String target = request.getMoveLeader();
        leadershipTransfer.transferTo(target.isEmpty() ? target : find(target).name());
      }
      case CHANGE_NOT_SET ->
          throw new MemberChangeRefusedException(
              "the leader's version of Bindery does not support this membership change");
    }
  }

  private Member find(String name) throws MemberChangeRefusedException {
    List<Member> members = ratis.members();
    return members.stream()
        .filter(member -> member.name().equals(name))
        .findFirst()
        .orElseThrow(
            () ->
                new MemberChangeRefusedException(
                    "unknown member " + name + " (expected one of " + names(members) + ")"));
  }

  private static List<String> names(List<Member> members) {
    return members.stream().map(Member::name).toList();
  }

  private void add(Newcomer joining)
      throws MemberChangeRefusedException,
          IOException,
          ExecutionException,
          TimeoutException,
          InterruptedException {
    List<Member> before = ratis.members();
    for (Member member : before) {
      if (member.name().equals(joining.getName())
          || member.address().equals(joining.getAddress())) {
        throw new MemberChangeRefusedException(
            String.format(
                "cannot add %s at %s: %s at %s is already a member (expected a new name and an"
                    + " unused address)",
                joining.getName(), joining.getAddress(), member.name(), member.address()));
      }
    }
    checkNameIsNew(joining);
    admission.beginJoin(joining.getName());
    try {
      new JoinInvitation(admission, security, joining).send(before);
      List<Member> after = new ArrayList<>(before);
      after.add(new Member(joining.getName(), joining.getAddress(), true));
      setMembers(before, after);
    } finally {
      admission.endJoin(joining.getName(), Set.copyOf(names(ratis.members())));
    }
  }

  // Ratis keeps the first address of a name, and a member that missed the removal keeps its
  // directory id. The other members are asked too, because this node may have joined since.
  private void checkNameIsNew(Newcomer joining)
      throws MemberChangeRefusedException, InterruptedException {
    String name = joining.getName();
    Stream<Starts> ofOthers =
        ratis.members().stream()
            .flatMap(member -> heartbeats.lastReply(member.name()).stream())
            .map(reply -> reply.progress().getStarts());
    List<Starts> witnesses =
        Stream.concat(Stream.of(reverts.report()), ofOthers)
            .filter(starts -> starts.containsKnown(name))
            .toList();
    if (witnesses.isEmpty()) {
      return;
    }
    // The start can be the waiting node's own, as after an addition that has failed.
    Starts theirs = new JoinInvitation(admission, security, joining).checkReachable();
    if (witnesses.stream().anyMatch(each -> RevertDetector.lacksKnownStart(name, theirs, each))) {
      throw new MemberChangeRefusedException(
          String.format(
              "cannot add %s: a current or former member has used that name with another data"
                  + " directory; give the new node a new name, and start it with an empty data"
                  + " directory",
              name));
    }
  }

  private void setMembers(List<Member> before, List<Member> after)
      throws ExecutionException, TimeoutException, InterruptedException {
    var unused = ratis.setMembers(before, after).get(CHANGE_MINUTES_MAX, TimeUnit.MINUTES);
  }

  private void promote(String name)
      throws MemberChangeRefusedException,
          ExecutionException,
          TimeoutException,
          InterruptedException {
    Member learner = find(name);
    if (!learner.isLearner()) {
      throw new MemberChangeRefusedException(name + " is already a voter (expected a learner)");
    }
    // The last heartbeat can be 2 s old, and a learner that was just added has answered none.
    long startNanos = System.nanoTime();
    while (!isCaughtUp(name) && System.nanoTime() - startNanos < HEARTBEAT_AGE_MAX.toNanos()) {
      TimeUnit.MILLISECONDS.sleep(POLL_INTERVAL_MILLIS);
    }
    if (!isCaughtUp(name)) {
      throw new MemberChangeRefusedException(
          String.format(
              "cannot promote %s: it has not caught up with the leader, or has not responded for"
                  + " %s s; retry when bindery member list shows that it has caught up",
              name, HEARTBEAT_AGE_MAX.toSeconds()));
    }
    List<Member> before = ratis.members();
    List<Member> after = new ArrayList<>(before);
    after.remove(learner);
    after.add(new Member(name, learner.address()));
    checkMajority(after);
    setMembers(before, after);
  }

  private boolean isCaughtUp(String name) {
    long committed = ratis.log().getLastCommittedIndex();
    return hasRepliedSince(name, System.nanoTime() - HEARTBEAT_AGE_MAX.toNanos())
        && heartbeats.lastReply(name).filter(reply -> reply.isCaughtUp(committed)).isPresent();
  }

  // An old reply proves nothing, so wait for a fresh one from each voter.
  private void checkMajority(List<Member> after)
      throws MemberChangeRefusedException, InterruptedException {
    List<String> voters = names(after.stream().filter(member -> !member.isLearner()).toList());
    long startNanos = System.nanoTime();
    List<String> silent = voters;
    while (!silent.isEmpty() && System.nanoTime() - startNanos < HEARTBEAT_AGE_MAX.toNanos()) {
      TimeUnit.MILLISECONDS.sleep(POLL_INTERVAL_MILLIS);
      silent = voters.stream().filter(voter -> !hasRepliedSince(voter, startNanos)).toList();
    }
    if (voters.size() - silent.size() < Quorum.of(voters.size())) {
      throw new MemberChangeRefusedException(
          String.format(
              "the cluster would lose its quorum: the voters would be %s, and there is no response"
                  + " from %s (expected a majority of them to be running)",
              voters, silent));
    }
  }

  private boolean hasRepliedSince(String name, long nanos) {
    return name.equals(node) || heartbeats.hasRepliedSince(name, nanos);
  }

  private void remove(String name)
      throws MemberChangeRefusedException,
          ExecutionException,
          TimeoutException,
          InterruptedException {
    Member member = find(name);
    checkNotLeader(name);
    List<Member> before = ratis.members();
    List<Member> after = new ArrayList<>(before);
    after.remove(member);
    checkMajority(after);
    setMembers(before, after);
    reverts.onRemoved(name);
  }

  private void checkNotLeader(String name) throws MemberChangeRefusedException {
    if (name.equals(node)) {
      throw new MemberChangeRefusedException(
          name
              + " is the leader; transfer leadership to another member first (bindery"
              + " move-leader)");
    }
  }

  private void replace(Replacement replacement)
      throws MemberChangeRefusedException,
          IOException,
          ExecutionException,
          TimeoutException,
          InterruptedException {
    String oldName = replacement.getName();
    Newcomer joining = replacement.getNewcomer();
    List<Member> members = ratis.members();
    boolean isLearnerAdded = // added by an earlier attempt
        members.contains(new Member(joining.getName(), joining.getAddress(), true));
    if (members.stream().noneMatch(member -> member.name().equals(oldName))) {
      if (!members.contains(new Member(joining.getName(), joining.getAddress()))) {
        resumeReplacement(oldName, joining.getName(), members, isLearnerAdded);
      }
      return;
    }
    Member oldMember = find(oldName);
    if (oldMember.isLearner()) {
      throw new MemberChangeRefusedException(
          oldName
              + " is a learner (expected a voter); to replace a learner, remove it and add the new"
              + " node");
    }
    checkNotLeader(oldName);
    if (oldMember.address().equals(joining.getAddress())) {
      replaceAtSameAddress(oldName, joining);
      return;
    }
    if (isPromotedByEarlierAttempt(joining, members)) {
      remove(oldName);
      return;
    }
    if (!isLearnerAdded) {
      add(joining);
    }
    awaitCaughtUp(joining.getName());
    // Remove a running member last, and a dead one first. Between the two changes, the cluster then
    // tolerates as many failures as before.
    if (hasRepliedSince(oldName, System.nanoTime() - HEARTBEAT_AGE_MAX.toNanos())) {
      promote(joining.getName());
      remove(oldName);
    } else {
      remove(oldName);
      promote(joining.getName());
    }
  }

  private static boolean isPromotedByEarlierAttempt(Newcomer joining, List<Member> members) {
    return members.contains(new Member(joining.getName(), joining.getAddress()))
        && hasEvenVoters(members);
  }

  private static boolean hasEvenVoters(List<Member> members) {
    return members.stream().filter(member -> !member.isLearner()).count() % 2 == 0;
  }

  // The old member was removed by an earlier attempt or never existed. In the latter case a
  // promotion would add a voter.
  private void resumeReplacement(
      String oldName, String joining, List<Member> members, boolean isLearnerAdded)
      throws MemberChangeRefusedException,
          IOException,
          ExecutionException,
          TimeoutException,
          InterruptedException {
    if (!isLearnerAdded || !hasEvenVoters(members)) {
      throw new MemberChangeRefusedException(
          "unknown member "
              + oldName
              + " (expected one of "
              + names(members)
              + (isLearnerAdded
                  ? "; to make the new node an additional voter, run bindery member promote "
                      + joining
                  : "; if an earlier attempt removed it, run bindery member add, then bindery"
                      + " member promote")
              + ")");
    }
    awaitCaughtUp(joining);
    promote(joining);
  }

  // For a machine with a new disk. Traffic for the old member reaches the new one, so the old one
  // is removed first. It is down anyway, so the quorum needs no more live members than before.
  private void replaceAtSameAddress(String oldName, Newcomer joining)
      throws MemberChangeRefusedException,
          IOException,
          ExecutionException,
          TimeoutException,
          InterruptedException {
    new JoinInvitation(admission, security, joining).checkReachable();
    checkNameIsNew(joining);
    remove(oldName);
    try {
      add(joining);
      awaitCaughtUp(joining.getName());
      promote(joining.getName());
    } catch (MemberChangeRefusedException e) {
      throw new MemberChangeRefusedException(
          oldName
              + " was removed, but the replacement is incomplete: "
              + e.getMessage()
              + " (to finish, run bindery member add, then bindery member promote)");
    }
  }

  private void awaitCaughtUp(String name)
      throws MemberChangeRefusedException, InterruptedException {
    long startNanos = System.nanoTime();
    while (!isCaughtUp(name)) {
      long nowNanos = System.nanoTime();
      if (!ratis.isLeaderReady() || nowNanos - startNanos > CATCH_UP_TIMEOUT.toNanos()) {
        throw new MemberChangeRefusedException(
            name
                + " was added as a learner, but has not caught up with the leader yet; retry"
                + " later");
      }
      if (nowNanos - startNanos > SILENCE_TIMEOUT.toNanos()
          && !hasRepliedSince(name, nowNanos - SILENCE_TIMEOUT.toNanos())) {
        throw new MemberChangeRefusedException(
            name
                + " was added as a learner, but has not responded for "
                + SILENCE_TIMEOUT.toSeconds()
                + " s; check that it is running, then retry");
      }
      TimeUnit.MILLISECONDS.sleep(POLL_INTERVAL_MILLIS);
    }
  }

  @Override
  public void close() {
    worker.shutdownNow();
  }
}

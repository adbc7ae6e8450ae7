package bindery.raft.fault;

import bindery.base.Quorum;
import bindery.raft.fault.SupervisedCluster.Outage;
import bindery.raft.fault.SupervisedCluster.StoreFault;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/**
 * Generates the steps of a seed. They depend on nothing else, because each change of the members is
 * repeated or undone until it has the planned outcome.
 *
 * <p>In each round, a member is absent while the members change. Its store may break, and the logs
 * may be purged. It returns, either while the leader still runs or only afterwards. Then only a
 * bare majority runs, which usually has that member and lacks the leader.
 *
 * <p>The plan asks only for what Raft can promise. No node loses its log or its vote. A node whose
 * store is broken starts while the others run, because its purged entries may exist nowhere else.
 */
final class FaultPlan {
  private static final int ROUNDS = 2;
  private static final int VOTERS_MIN = 3;
  private static final int VOTERS_MAX = 5;

  /** Holds what the steps act on. */
  record Testbed(SupervisedCluster cluster, ClusterOperator operator, GuaranteeChecker checker) {}

  interface Action {
    void run(Testbed testbed) throws Exception;
  }

  /**
   * Describes one step.
   *
   * @param isUnderLoad whether each running node has an update in flight when the step begins
   */
  record Step(String description, boolean isUnderLoad, Action action) {}

  private final Random random;
  private final List<Step> steps = new ArrayList<>();
  private Set<Integer> voters = Set.of();
  private int lastNode;

  private FaultPlan(long seed) {
    // The first numbers of Random are similar for consecutive seeds.
    random = new Random(new SplittableRandom(seed).nextLong());
  }

  static List<Step> generate(long seed) {
    FaultPlan plan = new FaultPlan(seed);
    plan.bootstrap();
    for (int round = 0; round < ROUNDS; round++) {
      plan.round();
    }
    plan.compareMembers();
    return List.copyOf(plan.steps);
  }

  private void bootstrap() {
    int size = chance(80) ? VOTERS_MIN : VOTERS_MAX;
    while (lastNode < size) {
      voters = with(voters, ++lastNode);
    }
    Set<Integer> first = voters;
    add("create a cluster of " + first, test -> test.cluster().bootstrap(first));
  }

  private void round() {
    int leader = pick(voters);
    add("hand over to " + leader, test -> test.operator().handOver(leader));
    if (chance(10) && voters.size() < VOTERS_MAX) {
      checkBareMajority(missOwnPromotion(), leader);
      return;
    }
    int absent = chance(30) ? leader : pick(without(voters, leader));
    boolean breaksStore = chance(45);
    if (breaksStore) {
      prepareStoreFault(absent);
    }
    Set<Integer> present = missChange(absent, absent == leader);
    if (chance(50)) {
      add("purge the logs of " + present, test -> test.operator().purgeLogs(present));
    }
    boolean isMember = voters.contains(absent);
    if (breaksStore && isMember) {
      StoreFault fault = pick(List.of(StoreFault.values()));
      add(fault + " store at " + absent, test -> test.cluster().breakStore(fault, absent));
      heal(Set.of(absent));
      add("wait for the start of " + absent, test -> awaitStart(test, absent));
      disturbReturn(absent);
    } else if (!isMember || chance(40)) {
      heal(Set.of(absent));
      disturbReturn(absent);
    }
    checkBareMajority(absent, leader);
  }

  // The node must know a member that can still lend it a store.
  private void prepareStoreFault(int node) {
    checkMembers(Set.of(node));
    add("save the store of " + node, test -> test.cluster().saveStore(node));
    if (chance(70)) {
      Set<Integer> all = voters;
      add("purge the logs of " + all, test -> test.operator().purgeLogs(all));
    }
  }

  /** Changes the members while a node is absent, and returns the voters that take part. */
  private Set<Integer> missChange(int absent, boolean isLeader) {
    Set<Integer> before = voters;
    Set<Integer> after = chooseVoters(absent);
    after.stream().filter(node -> !before.contains(node)).forEach(this::startNewNode);
    if (after.equals(before)) {
      failAddition();
    } else if (chance(isLeader ? 60 : 20)) {
      add("begin a change to " + after, test -> test.operator().beginChange(after));
      pass(500);
    }
    Outage outage = chance(25) ? Outage.KILL : pick(List.of(Outage.values()));
    addUnderLoad(outage + " of " + absent, test -> test.cluster().inject(outage, absent));
    Set<Integer> present = without(after, absent);
    if (before.size() == VOTERS_MAX && after.size() == VOTERS_MAX && chance(40)) {
      int second = pick(present.stream().filter(before::contains).toList());
      add("KILL of " + second, test -> test.cluster().inject(Outage.KILL, second));
      present = without(present, second);
    }
    addUnderLoad(
        "change the voters to " + after, test -> test.operator().changeMembers(after, Set.of()));
    voters = after;
    return present;
  }

  private Set<Integer> chooseVoters(int absent) {
    int choice = random.nextInt(100);
    if (choice < 12) {
      return voters;
    }
    int leaving = chance(15) ? absent : pick(without(voters, absent));
    if (choice < 55) {
      return with(without(voters, leaving), ++lastNode);
    }
    if (voters.size() == VOTERS_MAX || (voters.size() > VOTERS_MIN && chance(50))) {
      return without(voters, leaving);
    }
    Set<Integer> grown = with(voters, ++lastNode);
    return grown.size() < VOTERS_MAX && chance(40) ? with(grown, ++lastNode) : grown;
  }

  // The new node dies during its addition. If it was added, the next change removes it.
  private void failAddition() {
    int node = ++lastNode;
    Set<Integer> grown = with(voters, node);
    startNewNode(node);
    add("begin to add " + node, test -> test.operator().beginChange(grown));
    pass(200);
    add("KILL of " + node, test -> test.cluster().inject(Outage.KILL, node));
  }

  private int missOwnPromotion() {
    int node = ++lastNode;
    Set<Integer> before = voters;
    Set<Integer> after = with(voters, node);
    startNewNode(node);
    add("add the learner " + node, test -> test.operator().changeMembers(before, Set.of(node)));
    checkMembers(Set.of(node));
    add("begin to promote " + node, test -> test.operator().beginChange(after));
    pass(300);
    addUnderLoad("ISOLATION of " + node, test -> test.cluster().inject(Outage.ISOLATION, node));
    add(
        "finish the promotion, and end the isolation if that needs it",
        test -> {
          if (!test.operator().awaitBegunChange()) {
            test.cluster().heal(Set.of(), /* deliversLate= */ false);
          }
          test.operator().changeMembers(after, Set.of());
        });
    voters = after;
    return node;
  }

  private void startNewNode(int node) {
    Set<Integer> listed = voters;
    add(
        "start the new node " + node,
        test -> {
          test.cluster().create(node, listed, /* isJoining= */ true);
          awaitStart(test, node);
        });
  }

  private static void awaitStart(Testbed test, int node) {
    SupervisedCluster.eventually(
        test.cluster().name(node) + " does not start", () -> test.cluster().replica(node));
  }

  // A second fault meets the node while it catches up.
  private void disturbReturn(int returned) {
    boolean isMember = voters.contains(returned);
    int other = pick(without(voters, returned));
    int choice = random.nextInt(100);
    if (choice < 25 && isMember) {
      checkMembers(Set.of(returned));
    } else if (choice < 45 && isMember) {
      addUnderLoad("hand over to " + returned, test -> test.operator().handOver(returned));
    } else if (choice < 60) {
      add("cut from " + other + " to " + returned, test -> test.cluster().cut(other, returned));
    } else if (choice < 80) {
      Outage outage = pick(List.of(Outage.values()));
      addUnderLoad(outage + " of " + other, test -> test.cluster().inject(outage, other));
    }
    pass(1_500);
  }

  private void checkBareMajority(int absent, int leader) {
    List<Integer> ranking = new ArrayList<>(voters);
    Collections.shuffle(ranking, random);
    if (chance(75) && ranking.remove((Integer) leader)) {
      ranking.add(leader);
    }
    if (chance(85) && ranking.remove((Integer) absent)) {
      ranking.add(0, absent);
    }
    Set<Integer> majority = new TreeSet<>(ranking.subList(0, Quorum.of(voters.size())));
    addUnderLoad("kill all except " + majority, test -> test.cluster().killAllExcept(majority));
    heal(majority);
    add("check that an update is accepted", test -> test.checker().checkAcceptsUpdate());
    add("check the answers of " + majority, test -> test.checker().checkAnswers(majority));
    heal(voters);
  }

  private void compareMembers() {
    Set<Integer> all = voters;
    checkMembers(all);
    add("compare the hashes", test -> test.checker().checkHashes(all));
  }

  private void checkMembers(Set<Integer> nodes) {
    Set<Integer> expected = voters;
    add(
        "check that " + nodes + " answer, and list the voters " + expected,
        test -> {
          test.checker().checkAnswers(nodes);
          test.checker().checkVoters(nodes, expected);
        });
  }

  private void heal(Set<Integer> started) {
    boolean deliversLate = random.nextBoolean();
    add(
        "end the faults, %s held traffic, and run %s"
            .formatted(deliversLate ? "deliver" : "drop", started),
        test -> test.cluster().heal(started, deliversLate));
  }

  // Lets a fault last, or selects the moment of the next one.
  private void pass(int millisMax) {
    int millis = random.nextInt(millisMax);
    addUnderLoad("wait " + millis + " ms", test -> TimeUnit.MILLISECONDS.sleep(millis));
  }

  private void add(String description, Action action) {
    steps.add(new Step(description, /* isUnderLoad= */ false, action));
  }

  private void addUnderLoad(String description, Action action) {
    steps.add(new Step(description, /* isUnderLoad= */ true, action));
  }

  private boolean chance(int percent) {
    return random.nextInt(100) < percent;
  }

  private <T> T pick(Collection<T> choices) {
    return List.copyOf(choices).get(random.nextInt(choices.size()));
  }

  // These sets are sorted, because the order of other sets can differ between runs.
  private static Set<Integer> with(Set<Integer> nodes, int node) {
    Set<Integer> result = new TreeSet<>(nodes);
    result.add(node);
    return result;
  }

  private static Set<Integer> without(Set<Integer> nodes, int node) {
    Set<Integer> result = new TreeSet<>(nodes);
    result.remove(node);
    return result;
  }
}

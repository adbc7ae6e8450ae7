package bindery.raft;

import bindery.peer.v1.StoreState;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Decides the next step of a node whose store is not intact, as a pure function. A node gives up a
 * store that still works only when it has a better one on its disk, and the others keep a quorum.
 *
 * <p>Before a node restarts to install a copy, it announces that it is leaving and then polls the
 * others again. If two nodes do this at the same time, at least one sees the other's announcement,
 * however late the replies are.
 *
 * <p>A repair fetches first and restarts last, because a damaged store still votes and answers most
 * queries, and the other stores may be damaged too. Installing the copy at the next start needs no
 * swap under running queries ({@code StartupRepair}). The cost is that a repair takes a scrub, a
 * restart, and space for two stores.
 *
 * <p>Most known hashes must agree with the source of the copy, because a copy of a wrong store
 * could outvote the right one. A node with a diverged log cannot scrub, and prefers the leader's
 * store.
 */
final class RepairPolicy {
  private RepairPolicy() {}

  /** Names a step of a repair, with its description for the operator. */
  enum Action {
    AWAIT_NEW_DISK(
        "the store was repaired too often; replace the disk and the member (bindery member replace)"),
    AWAIT_SOURCE(
        "no reachable member has an intact store; start the other members, or restore a snapshot if all are damaged"),
    AWAIT_SPACE("there is not enough disk space for a second copy of the store; free some space"),
    AWAIT_QUORUM(
        "the repair waits until the others have a quorum without this node; start or add members"),
    AWAIT_SCRUB("the repair waits until the other members have verified their stores"),
    AWAIT_AGREEMENT(
        "the other stores cannot be trusted, because the hashes differ; run bindery hash"),
    AWAIT_TURN("the repair waits for the restart of another member"),
    FETCH("fetching a copy from another member"),
    ANNOUNCE("a verified copy is ready"),
    RESTART("restarting to install a verified copy");

    private final String description;

    Action(String description) {
      this.description = description;
    }

    String description() {
      return description;
    }

    boolean isLeaving() {
      return this == ANNOUNCE || this == RESTART;
    }
  }

  /**
   * Describes a member.
   *
   * @param hash its hash in the deciding node's latest scrub; empty if it has none
   * @param isReady whether it has caught up and can take part in a quorum
   * @param connected the voters that it is connected to
   */
  record Report(
      String name,
      boolean isVoter,
      StoreState store,
      String hash,
      boolean isReady,
      boolean isLeaving,
      Set<String> connected) {}

  /**
   * Describes the deciding node's disk.
   *
   * @param hasCopy whether it holds a verified copy of a store that is recent enough for the node
   *     to replay its log on it
   * @param isWornOut whether its store was repaired too often
   */
  record Disk(boolean hasCopy, boolean hasSpace, boolean isWornOut) {}

  /**
   * Returns the next step.
   *
   * @param others the members that have replied to a request sent after the previous step
   * @param majority the number of voters in a quorum
   */
  static Action decide(Report self, Disk disk, List<Report> others, int majority) {
    if (disk.isWornOut()) {
      return Action.AWAIT_NEW_DISK;
    }
    if (!disk.hasCopy() && intact(others).isEmpty()) {
      return Action.AWAIT_SOURCE;
    }
    if (!disk.hasCopy() && !disk.hasSpace()) {
      return Action.AWAIT_SPACE;
    }
    if (!hasQuorum(others, majority)) {
      return Action.AWAIT_QUORUM;
    }
    if (!disk.hasCopy()) {
      if (self.store() != StoreState.DIVERGED
          && intact(others).stream().anyMatch(other -> other.hash().isEmpty())) {
        return Action.AWAIT_SCRUB;
      }
      return sources(self, others).isEmpty() ? Action.AWAIT_AGREEMENT : Action.FETCH;
    }
    List<Report> leaving = others.stream().filter(Report::isLeaving).toList();
    if (leaving.stream().anyMatch(other -> other.name().compareTo(self.name()) < 0)) {
      return Action.AWAIT_TURN;
    }
    return self.isLeaving() && leaving.isEmpty() ? Action.RESTART : Action.ANNOUNCE;
  }

  /**
   * Returns the members whose store may be copied. A member's hash must equal more than half of the
   * known hashes, because copying a wrong store could give the wrong content a majority. A diverged
   * node cannot take part in a scrub and knows no hashes, so it accepts any intact member.
   */
  static List<String> sources(Report self, List<Report> others) {
    List<String> hashes =
        Stream.concat(Stream.of(self), others.stream())
            .filter(member -> !hasWrongContent(member.store()) && !member.hash().isEmpty())
            .map(Report::hash)
            .toList();
    return intact(others).stream()
        .filter(
            other ->
                self.store() == StoreState.DIVERGED
                    || 2 * Collections.frequency(hashes, other.hash()) > hashes.size())
        .map(Report::name)
        .toList();
  }

  static boolean hasWrongContent(StoreState store) {
    return store == StoreState.DIFFERING || store == StoreState.DIVERGED;
  }

  private static List<Report> intact(List<Report> members) {
    return members.stream()
        .filter(member -> member.isReady() && member.store() == StoreState.INTACT)
        .toList();
  }

  // Returns true if one ready voter, together with the ready voters that it is connected to, forms
  // a majority.
  private static boolean hasQuorum(List<Report> members, int majority) {
    List<Report> voters =
        members.stream()
            .filter(
                member ->
                    member.isVoter() && member.isReady() && member.store() != StoreState.DIVERGED)
            .toList();
    return voters.stream()
        .anyMatch(
            leader ->
                1 + voters.stream().map(Report::name).filter(leader.connected()::contains).count()
                    >= majority);
  }
}

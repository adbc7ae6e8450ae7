package bindery.routes;

import bindery.routes.BulkQueryRounds.Round;
import bindery.routes.kernel.HostInterface;
import bindery.routes.kernel.InterfaceSnapshot;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** Tracks each link's or relay-ID's last query result, and which are due. Not thread-safe. */
final class QuerySubjectStates {
  private Set<QuerySubject> all = Set.of();
  private final Set<QuerySubject> due = new HashSet<>();
  private final Set<QuerySubject> answered = new HashSet<>();
  private final Set<QuerySubject> unknown = new HashSet<>();
  private final Set<QuerySubject> failed = new HashSet<>();

  /** Replaces the subjects, and returns whether any was removed. New subjects are due. */
  boolean replace(Set<QuerySubject> subjects) {
    boolean hasShrunk = !subjects.containsAll(all);
    subjects.stream().filter(subject -> !all.contains(subject)).forEach(due::add);
    all = subjects;
    List.of(due, answered, unknown, failed).forEach(set -> set.retainAll(subjects));
    return hasShrunk;
  }

  Set<QuerySubject> all() {
    return all;
  }

  /** Returns all subjects except the links that the servers do not know and that are not due. */
  Set<QuerySubject> inUse() {
    return where(subject -> !unknown.contains(subject) || due.contains(subject));
  }

  /** Returns all subjects except the links that the servers do not know. */
  Set<QuerySubject> known() {
    return where(subject -> !unknown.contains(subject));
  }

  /** Returns the subjects that the servers know and that were queried at least once. */
  Set<QuerySubject> toSubscribe() {
    return where(subject -> answered.contains(subject) || failed.contains(subject));
  }

  /** Returns the subjects that need a full answer now. */
  Set<QuerySubject> due() {
    return where(due::contains);
  }

  private Set<QuerySubject> where(Predicate<QuerySubject> wanted) {
    Set<QuerySubject> found = new LinkedHashSet<>(all);
    found.removeIf(wanted.negate());
    return found;
  }

  void makeDue(Collection<QuerySubject> subjects) {
    subjects.stream().filter(all::contains).forEach(due::add);
  }

  /** Makes the subjects due whose last query was not answered. */
  void retryUnanswered() {
    due.addAll(unknown);
    due.addAll(failed);
  }

  void record(Round round) {
    if (round.isFull) {
      move(round.answered.keySet(), answered);
    }
    move(round.unknown.keySet(), unknown);
    move(round.failed.keySet(), failed);
    makeDue(round.restarted.stream().filter(round.answered::containsKey).toList());
    makeDue(round.withoutBaseTime); // a subscription needs a base-time to start from
  }

  private void move(Set<QuerySubject> subjects, Set<QuerySubject> state) {
    List.of(due, answered, unknown, failed).forEach(set -> subjects.forEach(set::remove));
    state.addAll(subjects);
  }

  /**
   * Returns a test for whether the answers cover all clients behind an interface. Only then is a
   * route from an earlier run known to be obsolete.
   *
   * @param device the interface of all clients; empty if there are several
   */
  Predicate<String> coverage(InterfaceSnapshot host, Optional<String> device) {
    Set<String> covered = new HashSet<>();
    Set<String> uncovered = new HashSet<>();
    boolean coversAny = false;
    for (QuerySubject subject : known()) {
      List<String> names =
          subject.isLink()
              ? device
                  .map(List::of)
                  .orElseGet(
                      () -> host.onLink(subject.link()).stream().map(HostInterface::name).toList())
              : List.of();
      // The clients of a relay-ID, or of a link behind another relay, may be on any interface.
      if (answered.contains(subject)) {
        covered.addAll(names);
        coversAny |= names.isEmpty();
      } else if (names.isEmpty()) {
        return name -> false;
      } else {
        uncovered.addAll(names);
      }
    }
    boolean isAny = coversAny;
    return name ->
        !uncovered.contains(name)
            && (isAny
                || covered.contains(name)
                || (uncovered.isEmpty()
                    && host.findByName(name).filter(one -> one.addresses().isEmpty()).isPresent()));
  }
}

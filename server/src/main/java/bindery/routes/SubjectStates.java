package bindery.routes;

import bindery.routes.BulkDelegations.Round;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** Tracks the result of the last bulk query of each subject, and which are due. One thread. */
final class SubjectStates {
  private Set<Subject> all = Set.of();
  private final Set<Subject> due = new HashSet<>();
  private final Set<Subject> answered = new HashSet<>();
  private final Set<Subject> unknown = new HashSet<>();
  private final Set<Subject> failed = new HashSet<>();

  /** Replaces the subjects, and returns whether any was removed. New subjects are due. */
  boolean replace(Set<Subject> subjects) {
    boolean hasShrunk = !subjects.containsAll(all);
    subjects.stream().filter(subject -> !all.contains(subject)).forEach(due::add);
    all = subjects;
    List.of(due, answered, unknown, failed).forEach(set -> set.retainAll(subjects));
    return hasShrunk;
  }

  Set<Subject> all() {
    return all;
  }

  /** Returns all subjects except the links that the servers do not know and that are not due. */
  Set<Subject> inUse() {
    return where(subject -> !unknown.contains(subject) || due.contains(subject));
  }

  /** Returns all subjects except the links that the servers do not know. */
  Set<Subject> known() {
    return where(subject -> !unknown.contains(subject));
  }

  /** Returns the subjects that the servers know and that were queried at least once. */
  Set<Subject> toFollow() {
    return where(subject -> answered.contains(subject) || failed.contains(subject));
  }

  /** Returns the subjects that need a whole answer now. */
  Set<Subject> due() {
    return where(due::contains);
  }

  private Set<Subject> where(Predicate<Subject> wanted) {
    Set<Subject> found = new LinkedHashSet<>(all);
    found.removeIf(wanted.negate());
    return found;
  }

  void makeDue(Collection<Subject> subjects) {
    subjects.stream().filter(all::contains).forEach(due::add);
  }

  /** Makes the subjects due whose last query was not answered. */
  void retryUnanswered() {
    due.addAll(unknown);
    due.addAll(failed);
  }

  /** Records the result of a round. */
  void record(Round round) {
    if (round.isWhole) {
      move(round.answered.keySet(), answered);
    }
    move(round.unknown.keySet(), unknown);
    move(round.failed.keySet(), failed);
    makeDue(round.restarted.stream().filter(round.answered::containsKey).toList());
  }

  private void move(Set<Subject> subjects, Set<Subject> state) {
    List.of(due, answered, unknown, failed).forEach(set -> subjects.forEach(set::remove));
    state.addAll(subjects);
  }

  /**
   * Returns a test for whether the answers cover all clients behind an interface. Only then is a
   * route from an earlier run known to be obsolete.
   *
   * @param device the interface of all clients; empty if there are several
   */
  Predicate<String> coverage(HostInterfaces host, Optional<String> device) {
    Set<String> covered = new HashSet<>();
    Set<String> uncovered = new HashSet<>();
    boolean coversAny = false;
    for (Subject subject : known()) {
      List<String> names =
          subject.isLink()
              ? device
                  .map(List::of)
                  .orElseGet(() -> host.onLink(subject.link()).stream().map(Device::name).toList())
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
                    && host.named(name).filter(one -> one.addresses().isEmpty()).isPresent()));
  }
}

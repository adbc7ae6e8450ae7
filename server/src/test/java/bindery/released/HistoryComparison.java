package bindery.released;

import bindery.v1.HoldingPeriod;
import bindery.v1.LeaseHistoryResponse;
import bindery.v1.UnknownInterval;
import bindery.v1.VacantInterval;
import com.google.protobuf.TextFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Compares the history of an address with its reference where the two need not be equal. */
public final class HistoryComparison {
  private HistoryComparison() {}

  /**
   * Returns the first second for which {@code actual} is certain, and the reference is unknown or
   * has other holders. More doubt than the reference has is no contradiction.
   */
  public static Optional<String> findContradiction(
      LeaseHistoryResponse actual, LeaseHistoryResponse reference) {
    SortedSet<Long> seconds = boundaries(actual);
    seconds.addAll(boundaries(reference));
    for (long second : seconds) {
      Optional<Set<String>> holders = certainHolders(actual, second);
      Optional<Set<String>> expected = certainHolders(reference, second);
      if (holders.isPresent() && !holders.equals(expected)) {
        return Optional.of(
            "%s at %d: held by %s, but the reference has %s"
                .formatted(
                    actual.getAddress(),
                    second,
                    holders.get(),
                    expected.map(Set::toString).orElse("unknown")));
      }
    }
    return Optional.empty();
  }

  /** Returns each second in which the answer can differ from that of the second before. */
  private static SortedSet<Long> boundaries(LeaseHistoryResponse history) {
    SortedSet<Long> seconds = new TreeSet<>(List.of(history.getFrom()));
    for (HoldingPeriod period : history.getPeriodsList()) {
      seconds.addAll(List.of(period.getSince(), period.getUntil() + 1));
    }
    for (UnknownInterval unknown : history.getUnknownList()) {
      seconds.addAll(List.of(unknown.getFrom(), unknown.getUntil() + 1));
    }
    return seconds;
  }

  /** Returns the leases with their holders; an empty set if vacant, and nothing if unknown. */
  private static Optional<Set<String>> certainHolders(LeaseHistoryResponse history, long second) {
    if (second < history.getFrom()
        || second > history.getTo()
        || history.getUnknownList().stream()
            .anyMatch(unknown -> unknown.getFrom() <= second && second <= unknown.getUntil())) {
      return Optional.empty();
    }
    return Optional.of(
        history.getPeriodsList().stream()
            .filter(period -> period.getSince() <= second)
            .filter(period -> !period.hasUntil() || second <= period.getUntil())
            .map(
                period -> period.getLease() + " " + TextFormat.shortDebugString(period.getHolder()))
            .collect(Collectors.toSet()));
  }

  /** Returns all periods, and the unknown and vacant intervals up to and including a second. */
  public static LeaseHistoryResponse withIntervalsUntil(LeaseHistoryResponse history, long last) {
    LeaseHistoryResponse.Builder earlier = history.toBuilder().clearUnknown().clearVacant();
    for (UnknownInterval unknown : history.getUnknownList()) {
      if (unknown.getFrom() <= last) {
        earlier.addUnknown(unknown.toBuilder().setUntil(Math.min(unknown.getUntil(), last)));
      }
    }
    for (VacantInterval vacant : history.getVacantList()) {
      if (vacant.getFrom() <= last) {
        earlier.addVacant(vacant.toBuilder().setUntil(Math.min(vacant.getUntil(), last)));
      }
    }
    return earlier.build();
  }
}

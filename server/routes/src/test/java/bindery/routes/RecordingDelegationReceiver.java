package bindery.routes;

import bindery.model.Ipv6Prefix;
import bindery.routes.kernel.InterfaceSnapshot;
import bindery.wire.ClientData;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Records each {@link DelegationReceiver} call as a line of text. */
final class RecordingDelegationReceiver implements DelegationReceiver {
  final List<String> lines = new CopyOnWriteArrayList<>();
  Set<Ipv6Prefix> omitted = Set.of();

  @Override
  public void retain(Set<QuerySubject> subjects) {}

  @Override
  public void beginRound() {
    lines.add("begins");
  }

  @Override
  public void onAnswer(QuerySubject subject, ClientData data, boolean isFromFallback) {
    onChange(subject, data);
  }

  @Override
  public boolean endRound(
      Set<QuerySubject> complete, Set<QuerySubject> byFallback, Set<QuerySubject> unanswered) {
    return true;
  }

  @Override
  public Set<Ipv6Prefix> omittedByFallback(Set<QuerySubject> subjects) {
    return omitted;
  }

  @Override
  public void onHolder(Ipv6Prefix prefix, ClientData data) {}

  @Override
  public void removeMissing(Predicate<String> isCovered, boolean isFullScope) {
    lines.add(
        "complete "
            + String.join(",", Stream.of("eth0", "eth1", "eth2").filter(isCovered).toList()));
  }

  @Override
  public void onChange(QuerySubject subject, ClientData data) {
    data.leases().forEach(lease -> lines.add(lease.key() + " " + lease.validLifetime()));
  }

  @Override
  public void onSharedChange(Optional<QuerySubject> subject, ClientData data) {
    subject.ifPresent(own -> onChange(own, data));
  }

  @Override
  public Set<QuerySubject> takeInconsistent() {
    return Set.of();
  }

  @Override
  public Set<QuerySubject> withRoutes(Set<QuerySubject> links, InterfaceSnapshot host) {
    return Set.of();
  }

  @Override
  public void onUnavailable(String reason) {
    lines.add("away " + reason);
  }
}

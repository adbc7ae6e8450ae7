package bindery.routes;

import bindery.wire.ClientData;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Records each call as a line of text. */
final class RecordingReceiver implements DelegationReceiver {
  final List<String> lines = new CopyOnWriteArrayList<>();

  @Override
  public void retain(Set<Subject> subjects) {}

  @Override
  public void beginRound() {
    lines.add("begins");
  }

  @Override
  public void answered(Subject subject, ClientData data) {
    changed(subject, data);
  }

  @Override
  public boolean endRound(Set<Subject> complete, Set<Subject> unanswered) {
    return true;
  }

  @Override
  public void complete(Predicate<String> isCovered, boolean isWholeScope) {
    lines.add(
        "complete "
            + String.join(",", Stream.of("eth0", "eth1", "eth2").filter(isCovered).toList()));
  }

  @Override
  public void changed(Subject subject, ClientData data) {
    data.leases().forEach(lease -> lines.add(lease.key() + " " + lease.validLifetime()));
  }

  @Override
  public void changedAnywhere(Optional<Subject> subject, ClientData data) {
    subject.ifPresent(own -> changed(own, data));
  }

  @Override
  public Set<Subject> takeDoubtful() {
    return Set.of();
  }

  @Override
  public void away(String reason) {
    lines.add("away " + reason);
  }
}

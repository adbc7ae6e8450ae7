package bindery.raft.propose;

import bindery.raft.model.Leadership;
import bindery.raft.peer.MemberClocks;
import java.util.Optional;

/**
 * Reports this node as the leader only once it has read the clocks of a majority. Until then
 * proposals wait as if there were no leader. Thread-safe.
 */
public record ClockGatedLeadership(Leadership delegate, MemberClocks clocks) implements Leadership {
  @Override
  public boolean isLeader() {
    return clocks.isKnown() && delegate.isLeader();
  }

  @Override
  public Optional<String> leader() {
    return delegate.leader();
  }
}

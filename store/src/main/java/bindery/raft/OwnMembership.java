package bindery.raft;

import bindery.model.Member;
import bindery.raft.folder.DataFolder;
import bindery.raft.folder.FolderMarker;
import bindery.store.BindingStore;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The membership of this node, by the Raft configuration as it has it and by what the others say,
 * and what follows: whom it talks to, what its data folder says, and its end once it was removed.
 * The thread of housekeeping.
 */
final class OwnMembership {
  /** Longer than word of a newcomer takes to all. */
  static final Duration DISOWNED_FOR = Duration.ofSeconds(3);

  private static final Logger LOG = LoggerFactory.getLogger(OwnMembership.class);

  private final String node;
  private final DataFolder folder;
  private final Peers peers;
  private final Admission admission;
  private final MemberExchange exchange;
  private final BindingStore store;
  private final Engine engine;
  private final Fatal fatal;
  private boolean isMember;

  OwnMembership(ReplicaAssembly parts) {
    node = parts.options.seat().node();
    folder = parts.folder;
    peers = parts.peers;
    admission = parts.admission;
    exchange = parts.exchange;
    store = parts.store;
    engine = parts.engine;
    fatal = parts.fatal;
  }

  /** By the Raft configuration, when it was last looked at. */
  boolean isMember() {
    return isMember;
  }

  /** Looks at the Raft configuration, and talks to those that it names. */
  void follow() {
    List<Member> now = engine.members();
    boolean wasMember = isMember;
    isMember = now.stream().anyMatch(member -> member.name().equals(node));
    if (isMember && !wasMember) {
      exchange.joined();
    }
    if (!now.isEmpty() && !now.equals(peers.members())) {
      peers.update(now);
    }
  }

  /** Notes in the data folder that this node has joined, once it has rows and is admitted. */
  void note() throws IOException {
    // A newcomer is brought up to date before it is a member.
    if (store.applied().index() >= 0 && admission.admitted() && isMember) {
      folder.mark(marker -> marker.withState(FolderMarker.State.JOINED));
    }
  }

  /** Ends this node if the others have said for a while that it is no member. */
  void endIfRemoved() {
    endIfRemoved(exchange.isDisowned(DISOWNED_FOR));
  }

  /** Asks the others at once, and ends this node if all that answer say that it is no member. */
  void askWhetherRemoved() {
    exchange.helloAll(Duration.ZERO);
    endIfRemoved(exchange.isDisownedByAllThatAnswer());
  }

  // For good, if it was a member and is none any more.
  private void endIfRemoved(boolean isDisowned) {
    if (!isDisowned || folder.marker().state() != FolderMarker.State.JOINED) {
      return;
    }
    try {
      folder.mark(marker -> marker.withState(FolderMarker.State.REMOVED));
    } catch (IOException e) {
      LOG.warn("event=member-mark-failed {}", e.toString());
    }
    fatal.report(DataFolder.removed(folder.path(), folder.marker().node()));
  }
}

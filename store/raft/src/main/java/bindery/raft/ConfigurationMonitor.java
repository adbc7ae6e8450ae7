package bindery.raft;

import bindery.model.Bytes;
import bindery.peer.v1.AppliedConfiguration;
import bindery.raft.model.PeriodicTask;
import bindery.raft.peer.PeerHeartbeats;
import bindery.raft.peer.Peers;
import bindery.raft.ratis.LogFiles;
import bindery.raft.ratis.RatisConfiguration;
import bindery.raft.ratis.RatisServer;
import bindery.raft.storage.DataDirectory;
import bindery.raft.storage.RaftConfigurationFile;
import bindery.store.BindingStore;
import bindery.store.model.AppliedIndex;
import bindery.store.model.RaftConfigurationRow;
import java.io.IOException;
import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps Ratis from using an older list of members than the store has applied. With an old list, two
 * groups of members could each elect a leader.
 *
 * <p>A checkpoint can skip the log entries that changed the members. If it lacks the list too, the
 * store takes that from the heartbeats of the other members. Confined to the housekeeping thread.
 */
final class ConfigurationMonitor implements PeriodicTask {
  private static final Logger LOG = LoggerFactory.getLogger(ConfigurationMonitor.class);

  private final RatisServer ratis;
  private final Peers peers;
  private final PeerHeartbeats heartbeats;
  private final BindingStore store;
  private final LogFiles files;
  private final DataDirectory directory;

  ConfigurationMonitor(
      RatisServer ratis,
      Peers peers,
      PeerHeartbeats heartbeats,
      BindingStore store,
      LogFiles files,
      DataDirectory directory) {
    this.ratis = ratis;
    this.peers = peers;
    this.heartbeats = heartbeats;
    this.store = store;
    this.files = files;
    this.directory = directory;
  }

  @Override
  public void run() throws IOException {
    for (String member : peers.others()) {
      heartbeats.lastReply(member).ifPresent(reply -> offer(reply.progress().getConfiguration()));
    }
    Optional<RaftConfigurationRow> stored = store.raftConfiguration();
    if (stored.isPresent()) {
      restore(RaftConfigurationFile.toEntry(stored.get()));
    }
    RatisConfiguration.alignRole(ratis.division());
  }

  private void offer(AppliedConfiguration theirs) {
    AppliedIndex position =
        new AppliedIndex(theirs.getPosition().getTerm(), theirs.getPosition().getIndex());
    // This node's own log is the better source for the entries that it has.
    if (theirs.hasPosition() && ratis.log().getTermIndex(position.index()) == null) {
      store.offerRaftConfiguration(
          new RaftConfigurationRow(position, Bytes.wrap(theirs.getEntry().toByteArray())));
    }
  }

  private void restore(LogEntryProto entry) throws IOException {
    if (RatisConfiguration.restore(ratis.division(), entry)) {
      LOG.warn(
          "event=members_corrected this node had an old list of members, and now uses that of log"
              + " entry {}: {}; no action is needed",
          entry.getIndex(),
          ratis.members());
      files.metadataRepair().setConfiguration(entry);
      RaftConfigurationFile.write(directory.log(), entry);
    }
  }
}

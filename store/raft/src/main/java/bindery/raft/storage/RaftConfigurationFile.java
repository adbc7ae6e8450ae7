package bindery.raft.storage;

import bindery.base.DurableFiles;
import bindery.model.Bytes;
import bindery.store.BindingStore;
import bindery.store.model.AppliedIndex;
import bindery.store.model.RaftConfigurationRow;
import bindery.store.model.StoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads and writes {@code raft-meta.conf}, from which Ratis takes the members at its start, and
 * keeps it in line with the store's {@link RaftConfigurationRow}.
 *
 * <p>The file holds one log entry. Ratis writes it when it applies a configuration. It also writes
 * the leader's configuration when that asks it to fetch a checkpoint. Such an entry has term 0, and
 * may be uncommitted.
 */
public final class RaftConfigurationFile {
  private static final Logger LOG = LoggerFactory.getLogger(RaftConfigurationFile.class);

  private RaftConfigurationFile() {}

  public static Path path(Path logDirectory) {
    return logDirectory.resolve("raft-meta.conf");
  }

  /** Returns the file's entry; empty if the file is missing, empty or damaged. */
  public static Optional<LogEntryProto> read(Path logDirectory) throws IOException {
    try {
      return Optional.of(LogEntryProto.parseFrom(Files.readAllBytes(path(logDirectory))))
          .filter(entry -> entry.getConfigurationEntry().getPeersCount() > 0);
    } catch (NoSuchFileException | InvalidProtocolBufferException e) {
      return Optional.empty();
    }
  }

  /** Replaces the file durably. */
  public static void write(Path logDirectory, LogEntryProto entry) throws IOException {
    DurableFiles.createDirectories(logDirectory);
    DurableFiles.write(path(logDirectory), entry.toByteArray());
  }

  public static RaftConfigurationRow toRow(LogEntryProto entry) {
    return new RaftConfigurationRow(
        new AppliedIndex(entry.getTerm(), entry.getIndex()), Bytes.wrap(entry.toByteArray()));
  }

  public static LogEntryProto toEntry(RaftConfigurationRow row) {
    try {
      return LogEntryProto.parseFrom(row.entry().toArray());
    } catch (InvalidProtocolBufferException e) {
      throw new StoreException("cannot parse the stored list of members", e);
    }
  }

  /**
   * Gives the store and the file the newer of their configurations. Call it before Ratis starts.
   *
   * @param lastLogIndex the last entry of the log that Ratis will find; negative if there is none
   */
  public static void reconcile(DataDirectory directory, BindingStore store, long lastLogIndex)
      throws IOException {
    // A restore by a version that does not know the row leaves the former cluster's members in it.
    if (directory.marker().state() != DirectoryMarker.State.JOINED) {
      store.deleteRaftConfiguration();
    }
    Optional<LogEntryProto> file = read(directory.log());
    file.map(RaftConfigurationFile::toRow).ifPresent(store::offerRaftConfiguration);
    LogEntryProto stored =
        store.raftConfiguration().map(RaftConfigurationFile::toEntry).orElse(null);
    if (stored == null
        || file.filter(entry -> entry.equals(stored) || isNewer(entry, stored, lastLogIndex))
            .isPresent()) {
      return;
    }
    write(directory.log(), stored);
    LOG.info(
        "event=members_restored took the list of members of log entry {} from the store",
        stored.getIndex());
  }

  // An applied entry beyond the log is damaged, or from a log that was dropped as diverged.
  private static boolean isNewer(LogEntryProto file, LogEntryProto stored, long lastLogIndex) {
    return file.getIndex() > stored.getIndex()
        && (file.getTerm() == 0 || file.getIndex() <= lastLogIndex);
  }
}

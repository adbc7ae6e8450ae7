package bindery.raft.ratis;

import bindery.base.DurableFiles;
import bindery.raft.model.ReplicaOptions;
import bindery.raft.storage.ApplyMarkerFile;
import bindery.raft.storage.DataDirectory;
import bindery.raft.storage.DiskReserve;
import bindery.raft.storage.LogRetention;
import bindery.raft.storage.SegmentDirectorySync;
import bindery.raft.storage.SkippedEntries;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Groups the files that the state machine maintains along with the Raft log.
 *
 * @param directory the log directory
 * @param retention how much of the log a snapshot keeps
 * @param applyMarker records the entry that is being applied; the caller of {@link #open} closes it
 * @param segments makes segment names durable before Ratis counts a write as durable
 */
public record LogFiles(
    Path directory,
    LogRetention retention,
    ApplyMarkerFile applyMarker,
    SkippedEntries skipped,
    SegmentDirectorySync segments,
    RatisMetadataRepair metadataRepair) {
  public static LogFiles open(DataDirectory directory, ReplicaOptions.Snapshots options)
      throws IOException {
    SkippedEntries skipped = SkippedEntries.read(directory.path());
    return new LogFiles(
        directory.log(),
        LogRetention.whileRunning(options.keptEntries()),
        ApplyMarkerFile.open(directory.path()),
        skipped,
        new SegmentDirectorySync(directory.log(), DurableFiles::sync),
        new RatisMetadataRepair(directory.log(), new DiskReserve(directory.path())));
  }
}

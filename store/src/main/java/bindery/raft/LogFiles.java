package bindery.raft;

import bindery.file.DurableFiles;
import bindery.raft.folder.ApplyMark;
import bindery.raft.folder.DataFolder;
import bindery.raft.folder.DiskReserve;
import bindery.raft.folder.LogRetention;
import bindery.raft.folder.SegmentNames;
import bindery.raft.folder.SkippedEntries;
import java.io.IOException;
import java.nio.file.Path;

/**
 * The files beside the Raft log.
 *
 * @param folder the directory of the log
 * @param retention how much of the log a snapshot leaves
 * @param mark notes each entry while it is applied
 * @param skipped the entries to pass over
 * @param segments asked by the engine before it counts what it wrote as kept
 * @param engine the engine's own small ones
 */
record LogFiles(
    Path folder,
    LogRetention retention,
    ApplyMark mark,
    SkippedEntries skipped,
    SegmentNames segments,
    EngineFiles engine) {
  /**
   * Of a data folder that a node begins to run on.
   *
   * @throws IOException if one of them cannot be read
   */
  static LogFiles open(DataFolder folder, ReplicaOptions.Snapshots options) throws IOException {
    return new LogFiles(
        folder.log(),
        LogRetention.whileRunning(options.keptEntries()),
        ApplyMark.open(folder.path()),
        SkippedEntries.read(folder.path()),
        new SegmentNames(folder.log(), DurableFiles::sync),
        new EngineFiles(folder.log(), new DiskReserve(folder.path())));
  }
}

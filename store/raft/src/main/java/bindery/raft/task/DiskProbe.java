package bindery.raft.task;

import java.io.IOException;

/**
 * Tests a disk by writing to it and reading its free space. Called on one thread, which may block
 * for as long as the disk stalls.
 */
public interface DiskProbe {
  /** Writes a small block and fsyncs it, as the Raft log does. */
  void writeAndSync() throws IOException;

  long usableBytes() throws IOException;
}

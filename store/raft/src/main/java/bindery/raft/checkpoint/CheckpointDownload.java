package bindery.raft.checkpoint;

import bindery.base.DurableFiles;
import bindery.base.Sha256;
import bindery.peer.v1.Checkpoint;
import bindery.peer.v1.CheckpointFile;
import bindery.peer.v1.Chunk;
import bindery.peer.v1.FetchChunk;
import bindery.util.Plural;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;

/**
 * Downloads the files of a checkpoint from another member, chunk by chunk. Retries a failed chunk,
 * and fsyncs each file and verifies its SHA-256. Blocks the calling thread.
 */
final class CheckpointDownload {
  private static final int FAILURES_MAX = 20;
  // Each call to a silent member fails only after up to 30 s, and the cluster may need this node
  // while another member could serve it.
  private static final Duration RETRY_TIME_MAX = Duration.ofSeconds(20);
  private static final long BACKOFF_MILLIS_MAX = 2_000;

  private final ChunkSource source;
  private final Checkpoint checkpoint;
  private final BooleanSupplier cancelled;
  private final LongSupplier nanoTime;

  interface ChunkSource {
    /**
     * Returns the bytes of a checkpoint file from an offset.
     *
     * @throws StatusRuntimeException on failure; {@code NOT_FOUND} is permanent
     */
    Chunk fetch(FetchChunk request);
  }

  CheckpointDownload(
      ChunkSource source, Checkpoint checkpoint, BooleanSupplier cancelled, LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
    this.source = source;
    this.checkpoint = checkpoint;
    this.cancelled = cancelled;
  }

  /**
   * Downloads all files into {@code directory}, which must exist and be empty.
   *
   * @param reservedBytes disk space that does not count as free
   * @throws IOException if the source fails, a hash does not match, or less than 1.2 times the
   *     checkpoint's size is free
   */
  void downloadTo(Path directory, long reservedBytes) throws IOException {
    long size = checkpoint.getFilesList().stream().mapToLong(CheckpointFile::getSize).sum();
    long free = Math.max(0, Files.getFileStore(directory).getUsableSpace() - reservedBytes);
    if (!CheckpointFetcher.fits(size, free)) {
      throw new IOException(
          String.format(
              "not enough disk space for a checkpoint of %s bytes: %s has %s free (expected 1.2"
                  + " times the size of the checkpoint)",
              size, directory, Plural.of(free, "byte")));
    }
    for (CheckpointFile file : checkpoint.getFilesList()) {
      downloadFile(file, resolveTarget(directory, file.getPath()));
    }
    DurableFiles.syncDirectories(directory);
  }

  private static Path resolveTarget(Path directory, String path) throws IOException {
    Path target = directory.resolve(path).normalize();
    if (path.isEmpty() || !target.startsWith(directory) || target.equals(directory)) {
      throw new IOException("the checkpoint lists a file outside its directory: \"" + path + "\"");
    }
    DurableFiles.createDirectories(Objects.requireNonNull(target.getParent()));
    return target;
  }

  private void downloadFile(CheckpointFile file, Path target) throws IOException {
    MessageDigest digest = Sha256.newDigest();
    try (FileChannel channel =
        FileChannel.open(target, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE)) {
      long offset = 0;
      while (offset < file.getSize()) {
        Chunk chunk = fetchChunk(file, offset);
        ByteBuffer bytes = chunk.getOctets().asReadOnlyByteBuffer();
        if (!bytes.hasRemaining() || bytes.remaining() > file.getSize() - offset) {
          throw new IOException(
              "checkpoint file %s does not have the announced size of %s: received %s at offset %s"
                  .formatted(
                      file.getPath(),
                      Plural.of(file.getSize(), "byte"),
                      Plural.of(bytes.remaining(), "byte"),
                      offset));
        }
        digest.update(bytes.duplicate());
        offset += bytes.remaining();
        DurableFiles.writeFully(channel, bytes);
      }
      channel.force(true);
    }
    if (!Arrays.equals(digest.digest(), file.getSha256().toByteArray())) {
      throw new IOException(
          "checkpoint file " + file.getPath() + " does not match its announced SHA-256 hash");
    }
  }

  private Chunk fetchChunk(CheckpointFile file, long offset) throws IOException {
    FetchChunk request =
        FetchChunk.newBuilder()
            .setId(checkpoint.getId())
            .setPath(file.getPath())
            .setOffset(offset)
            .build();
    long startNanos = nanoTime.getAsLong();
    for (int failures = 1; ; failures++) {
      if (cancelled.getAsBoolean()) {
        throw new IOException("the node is stopping");
      }
      try {
        return source.fetch(request);
      } catch (StatusRuntimeException e) {
        if (e.getStatus().getCode() == Status.Code.NOT_FOUND
            || failures >= FAILURES_MAX
            || nanoTime.getAsLong() - startNanos >= RETRY_TIME_MAX.toNanos()) {
          throw new IOException(
              "cannot fetch checkpoint file %s at offset %s: %s"
                  .formatted(file.getPath(), offset, e.getMessage()),
              e);
        }
        LockSupport.parkNanos(
            TimeUnit.MILLISECONDS.toNanos(Math.min(BACKOFF_MILLIS_MAX, 50L * failures)));
      }
    }
  }
}

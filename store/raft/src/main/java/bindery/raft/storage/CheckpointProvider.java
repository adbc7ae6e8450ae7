package bindery.raft.storage;

import bindery.base.DurableFiles;
import bindery.base.Sha256;
import bindery.peer.v1.Checkpoint;
import bindery.peer.v1.CheckpointFile;
import bindery.peer.v1.Chunk;
import bindery.peer.v1.FetchChunk;
import bindery.peer.v1.OpenCheckpoint;
import bindery.store.model.AppliedIndex;
import bindery.util.Plural;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates checkpoints of this node's store and serves their files to members that fetch them. Each
 * transfer gets its own hard-linked checkpoint, which is deleted on release, after a minute without
 * a fetch, after six hours, or at the next start. At most two are open at a time. Thread-safe;
 * creating one blocks for a flush and one full read.
 */
public final class CheckpointProvider {
  static final int CHUNK_BYTES_MAX = 1 << 20;

  private static final Logger LOG = LoggerFactory.getLogger(CheckpointProvider.class);
  private static final int OPEN_MAX = 2;
  private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(1);
  private static final Duration AGE_MAX = Duration.ofHours(6);
  // Allows for the time between a checkpoint's release and the receiver's first log entry.
  private static final Duration INSTALL_TIME = Duration.ofSeconds(30);

  private final LongSupplier appliedIndex;
  private final Function<Path, AppliedIndex> checkpointWriter;
  private final Path tmp;
  private final SecureRandom random = new SecureRandom();

  @GuardedBy("this") private final Map<Long, Transfer> transfers = new HashMap<>();

  @GuardedBy("this") private boolean hasReleased;

  @GuardedBy("this") private long releasedNanos;

  @GuardedBy("this") private boolean closed;

  /** Creates checkpoints under {@code tmp}, which must be on the store's file system. */
  public CheckpointProvider(
      LongSupplier appliedIndex, Function<Path, AppliedIndex> checkpointWriter, Path tmp) {
    this.appliedIndex = appliedIndex;
    this.checkpointWriter = checkpointWriter;
    this.tmp = tmp;
  }

  public static final class RefusedException extends Exception {
    private static final long serialVersionUID = 1L;

    RefusedException(String message) {
      super(message);
    }
  }

  private static final class Transfer {
    private final Path directory;
    private final Set<String> files;
    private final long createdNanos = System.nanoTime();
    private long usedNanos = createdNanos;

    Transfer(Path directory, Set<String> files) {
      this.directory = directory;
      this.files = files;
    }

    boolean isExpired(long nowNanos) {
      return nowNanos - usedNanos > IDLE_TIMEOUT.toNanos()
          || nowNanos - createdNanos > AGE_MAX.toNanos();
    }
  }

  /** Creates a checkpoint, or refuses if this store is too far behind or too many are open. */
  public Checkpoint open(OpenCheckpoint request) throws RefusedException, IOException {
    long applied = appliedIndex.getAsLong();
    if (applied < request.getIndexMin()) {
      throw new RefusedException(
          "that member has applied the log only up to entry %s (expected at least %s)"
              .formatted(applied, request.getIndexMin()));
    }
    long id;
    Path directory;
    synchronized (this) {
      if (closed || transfers.size() >= OPEN_MAX) {
        throw new RefusedException(
            closed
                ? "that member is stopping"
                : "that member is already sending %s (limit %s)"
                    .formatted(Plural.of(transfers.size(), "checkpoint"), OPEN_MAX));
      }
      id = random.nextLong() >>> 1;
      directory = tmp.resolve("lent-" + Long.toHexString(id));
      transfers.put(id, new Transfer(directory, Set.of()));
    }
    try {
      AppliedIndex position = checkpointWriter.apply(directory);
      List<CheckpointFile> files = listFiles(directory);
      Set<String> paths = files.stream().map(CheckpointFile::getPath).collect(Collectors.toSet());
      synchronized (this) {
        transfers.put(id, new Transfer(directory, paths));
      }
      LOG.info(
          "event=checkpoint-lent created a checkpoint at entry {} ({} files) for another member to"
              + " fetch",
          position.index(),
          files.size());
      return Checkpoint.newBuilder()
          .setId(id)
          .setTerm(position.term())
          .setIndex(position.index())
          .addAllFiles(files)
          .build();
    } catch (IOException | RuntimeException e) {
      release(id);
      throw e;
    }
  }

  private static List<CheckpointFile> listFiles(Path directory) throws IOException {
    try (Stream<Path> all = Files.walk(directory)) {
      List<CheckpointFile> files = new ArrayList<>();
      for (Path file : all.filter(Files::isRegularFile).sorted().toList()) {
        files.add(
            CheckpointFile.newBuilder()
                .setPath(directory.relativize(file).toString())
                .setSize(Files.size(file))
                .setSha256(hash(file))
                .build());
      }
      return files;
    }
  }

  private static ByteString hash(Path file) throws IOException {
    MessageDigest digest = Sha256.newDigest();
    byte[] buffer = new byte[64 << 10];
    try (InputStream in = Files.newInputStream(file)) {
      for (int read; (read = in.read(buffer)) >= 0; ) {
        digest.update(buffer, 0, read);
      }
    }
    return UnsafeByteOperations.unsafeWrap(digest.digest());
  }

  /** Reads a chunk, which is empty at the file's end. Refuses an unknown checkpoint or file. */
  public Chunk fetch(FetchChunk request) throws RefusedException, IOException {
    Path file;
    synchronized (this) {
      Transfer transfer = transfers.get(request.getId());
      if (transfer == null || !transfer.files.contains(request.getPath())) {
        throw new RefusedException(
            "checkpoint "
                + request.getId()
                + " does not exist or has no file "
                + request.getPath());
      }
      transfer.usedNanos = System.nanoTime();
      file = transfer.directory.resolve(request.getPath());
    }
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ)) {
      long remaining = channel.size() - request.getOffset();
      if (request.getOffset() < 0 || remaining < 0) {
        throw new RefusedException(
            "offset "
                + request.getOffset()
                + " is outside the checkpoint file, which has "
                + Plural.of(channel.size(), "byte"));
      }
      ByteBuffer bytes = ByteBuffer.allocate((int) Math.min(remaining, CHUNK_BYTES_MAX));
      for (int read = 0; bytes.hasRemaining() && read >= 0; ) {
        read = channel.read(bytes, request.getOffset() + bytes.position());
      }
      return Chunk.newBuilder().setOctets(UnsafeByteOperations.unsafeWrap(bytes.flip())).build();
    }
  }

  /** Deletes a checkpoint. Ignores an unknown id. */
  public void release(long id) {
    Transfer transfer;
    synchronized (this) {
      transfer = transfers.remove(id);
      releasedNanos = System.nanoTime();
      hasReleased = true;
    }
    if (transfer != null) {
      try {
        DurableFiles.delete(transfer.directory);
      } catch (IOException e) {
        LOG.warn(
            "event=checkpoint-left cannot delete the checkpoint {}; it will be deleted at the next"
                + " start",
            transfer.directory,
            e);
      }
    }
  }

  /** Returns whether a checkpoint is open, or was released within the last 30 s. */
  public synchronized boolean isInUse() {
    return !transfers.isEmpty()
        || (hasReleased && System.nanoTime() - releasedNanos < INSTALL_TIME.toNanos());
  }

  public void deleteExpired() {
    List<Long> expired;
    long now = System.nanoTime();
    synchronized (this) {
      expired =
          transfers.entrySet().stream()
              .filter(entry -> !entry.getValue().files.isEmpty())
              .filter(entry -> entry.getValue().isExpired(now))
              .map(Map.Entry::getKey)
              .toList();
    }
    expired.forEach(this::release);
  }

  public void close() {
    List<Long> all;
    synchronized (this) {
      closed = true;
      all = List.copyOf(transfers.keySet());
    }
    all.forEach(this::release);
  }
}

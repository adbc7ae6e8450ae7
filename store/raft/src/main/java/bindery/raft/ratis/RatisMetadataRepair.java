package bindery.raft.ratis;

import static java.nio.charset.StandardCharsets.UTF_8;

import bindery.base.DirectReader;
import bindery.base.DurableFiles;
import bindery.raft.model.PeriodicTask;
import bindery.raft.storage.DiskReserve;
import bindery.raft.storage.RaftConfigurationFile;
import java.io.IOException;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.Properties;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rewrites Ratis's metadata files (term and vote, configuration) if a full disk has left them
 * empty, or a scrub finds them damaged.
 *
 * <p>Ratis replaces these files as a whole, and on a full disk with empty ones. A member that has
 * forgotten its vote must not vote again, so it would be lost. Ratis still has the contents in
 * memory, so the files are checked every second and at shutdown. Thread-safe.
 */
public final class RatisMetadataRepair implements PeriodicTask {
  private static final Logger LOG = LoggerFactory.getLogger(RatisMetadataRepair.class);

  private final Path logDirectory;
  private final DiskReserve reserve;
  private volatile @Nullable RaftStorage storage;
  private volatile @Nullable LogEntryProto configuration;

  RatisMetadataRepair(Path logDirectory, DiskReserve reserve) {
    this.logDirectory = logDirectory;
    this.reserve = reserve;
  }

  void setStorage(RaftStorage openedStorage) throws IOException {
    storage = openedStorage;
    configuration = RaftConfigurationFile.read(logDirectory).orElse(null);
  }

  /** Records the configuration that Ratis should have written. */
  public void setConfiguration(LogEntryProto entry) {
    configuration = entry;
  }

  @Override
  public void run() {
    RaftStorage current = storage;
    if (current != null) {
      repairIfEmpty(
          logDirectory.resolve("raft-meta"), () -> encode(current.getMetadataFile().getMetadata()));
    }
    LogEntryProto entry = configuration;
    if (entry != null) {
      repairIfEmpty(RaftConfigurationFile.path(logDirectory), entry::toByteArray);
    }
  }

  /**
   * Compares both files on the disk with Ratis's state, and rewrites those that differ.
   *
   * <p>Ratis can replace a file at any time. So each file is opened before the state is read, and
   * is written in place, which never overwrites a newer file. It is skipped during a change of the
   * state.
   */
  public void repair(RaftServer.Division division, Consumer<Path> onRewritten) throws IOException {
    repairVote(division, onRewritten);
    repairConfiguration(division, onRewritten);
  }

  private void repairVote(RaftServer.Division division, Consumer<Path> onRewritten)
      throws IOException {
    Path file = logDirectory.resolve("raft-meta");
    try (FileChannel channel = openOrCreate(file)) {
      RaftStorageMetadata vote = division.getRaftStorage().getMetadataFile().getMetadata();
      if (!containsVote(DirectReader.readOrEmpty(file), vote) && isLatest(vote, division)) {
        overwrite(channel, encode(vote));
        onRewritten.accept(file);
      }
    }
  }

  // Returns true if Ratis is not about to save a newer vote. It saves a vote for another member
  // under this lock. Before it votes for itself it raises its term, which the second check detects.
  private static boolean isLatest(RaftStorageMetadata vote, RaftServer.Division division)
      throws IOException {
    synchronized (division) {
      return vote.equals(division.getRaftStorage().getMetadataFile().getMetadata())
          && vote.getTerm() == division.getInfo().getCurrentTerm();
    }
  }

  private static boolean containsVote(byte[] content, RaftStorageMetadata vote) throws IOException {
    Properties fields = new Properties();
    try {
      fields.load(new StringReader(new String(content, UTF_8)));
    } catch (IllegalArgumentException e) {
      return false; // an invalid escape sequence
    }
    return String.valueOf(vote.getTerm()).equals(fields.getProperty("term"))
        && vote.getVotedFor().toString().equals(fields.getProperty("votedFor"));
  }

  private void repairConfiguration(RaftServer.Division division, Consumer<Path> onRewritten)
      throws IOException {
    LogEntryProto entry = configuration;
    if (entry == null) {
      return;
    }
    Path file = RaftConfigurationFile.path(logDirectory);
    try (FileChannel channel = openOrCreate(file)) {
      // Ratis uses a new configuration before it saves it.
      if (!Arrays.equals(DirectReader.readOrEmpty(file), entry.toByteArray())
          && division.getRaftConf().getLogEntryIndex() == entry.getIndex()) {
        overwrite(channel, entry.toByteArray());
        onRewritten.accept(file);
      }
    }
  }

  private static FileChannel openOrCreate(Path file) throws IOException {
    return FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
  }

  private void overwrite(FileChannel channel, byte[] content) throws IOException {
    channel.truncate(0); // a partial write to a bad sector would fail
    DurableFiles.writeFully(channel, ByteBuffer.wrap(content));
    channel.force(true);
    DurableFiles.sync(logDirectory);
  }

  // Ratis reads this file as Java properties.
  private static byte[] encode(RaftStorageMetadata metadata) {
    return ("term=" + metadata.getTerm() + "\nvotedFor=" + metadata.getVotedFor() + "\n")
        .getBytes(UTF_8);
  }

  private interface Content {
    byte[] read() throws IOException;
  }

  private void repairIfEmpty(Path file, Content content) {
    try {
      if (!Files.exists(file) || Files.size(file) > 0) {
        return; // not written yet, or intact
      }
      try {
        write(file, content.read());
      } catch (IOException e) {
        reserve.release();
        write(file, content.read());
      }
      LOG.warn(
          "event=emptied_file_filled rewrote the Raft metadata file {}, which was empty,"
              + " probably because the disk was full; nothing was lost",
          file);
    } catch (IOException e) {
      // The next run retries.
      LOG.warn(
          "event=emptied_file_left the Raft metadata file {} (this node's vote or member"
              + " list) is empty and cannot be rewritten; free disk space before the node"
              + " stops, or it may not start again and must then be replaced: {}",
          file,
          e.toString(),
          e);
    }
  }

  // Writes in place: if Ratis replaces the file meanwhile, its content is newer.
  private static void write(Path file, byte[] content) throws IOException {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      if (channel.size() > 0) {
        return;
      }
      try {
        ByteBuffer bytes = ByteBuffer.wrap(content);
        DurableFiles.writeFully(channel, bytes);
        channel.force(true);
      } catch (IOException e) {
        channel.truncate(0); // partial content must not count as written
        throw e;
      }
    }
  }
}

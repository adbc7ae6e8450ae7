package bindery.raft;

import bindery.raft.folder.DataFolder;
import bindery.raft.folder.FolderMarker;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/**
 * What the Raft engine is set to, each setting with its reason. The log is always forced to disk;
 * the engine's own reads are not used.
 */
final class RaftSettings {
  /** Ratis caches and reloads whole segments, and several of them are on the heap at a time. */
  static final long SEGMENT_BYTES_MAX = 4L << 20;

  private static final long SEGMENT_BYTES_MIN = 64L << 10;
  private static final long RETRY_SECONDS = 30;
  private static final int QUICK_TRIES = 300;
  private static final int SLOW_TRIES = 1_000_000_000;
  private static final long ALONE_ELECTION_MILLIS = 50;
  // The engine writes so much ahead of the entries at once, and Linux may then write all of it
  // again with each entry that is forced to disk, however small (ext4 since 6.16).
  private static final SizeInBytes FILL_BYTES = SizeInBytes.valueOf(16L << 10);
  // The limit of one append request, and so of one entry. A follower holds up to eight requests on
  // its heap while it writes them.
  private static final SizeInBytes APPEND_BYTES = SizeInBytes.valueOf(1L << 20);

  private RaftSettings() {}

  /** For a replica with that data folder. */
  static RaftProperties of(ReplicaOptions options, InetSocketAddress listen, DataFolder folder) {
    RaftProperties settings = new RaftProperties();
    RaftServerConfigKeys.setStorageDir(settings, List.of(folder.raft().toFile().getAbsoluteFile()));
    GrpcConfigKeys.Server.setHost(settings, listen.getHostString());
    GrpcConfigKeys.Server.setPort(settings, listen.getPort());
    elections(settings, options, beginsAlone(options.seat(), folder));
    log(settings, options);
    requests(settings);
    return settings;
  }

  // Later on its log may name members that its options do not.
  private static boolean beginsAlone(ReplicaOptions.Seat seat, DataFolder folder) {
    return seat.members().size() == 1
        && !seat.isJoining()
        && folder.marker().state() != FolderMarker.State.JOINED;
  }

  private static void elections(RaftProperties settings, ReplicaOptions options, boolean isAlone) {
    long least = options.timing().election().toMillis();
    RaftServerConfigKeys.Rpc.setTimeoutMin(settings, millis(least));
    RaftServerConfigKeys.Rpc.setTimeoutMax(settings, millis(2 * least));
    // A node that is alone has no leader to wait for.
    long first = isAlone ? ALONE_ELECTION_MILLIS : least;
    RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(settings, millis(first / 2));
    RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(settings, millis(first));
    RaftServerConfigKeys.Rpc.setRequestTimeout(settings, millis(Math.max(5_000, 2 * least)));
    // The default waits 5 s between two tries, longer than an election: a member that came back
    // would flap between follower and candidate. The first tries come sooner still, since a member
    // that restarts answers no relay until the leader has reached it.
    RaftServerConfigKeys.Log.Appender.setRetryPolicy(
        settings, tries(QUICK_TRIES, least / 10) + "," + tries(SLOW_TRIES, least / 2));
    // A long pause of the process is for the other members to judge, not for the server to die of.
    RaftServerConfigKeys.setCloseThreshold(settings, TimeDuration.valueOf(3650, TimeUnit.DAYS));
    RaftServerConfigKeys.setStagingTimeout(settings, TimeDuration.valueOf(60, TimeUnit.SECONDS));
  }

  private static String tries(int count, long pauseMillis) {
    return Math.max(1, pauseMillis) + "ms," + count;
  }

  private static void log(RaftProperties settings, ReplicaOptions options) {
    // Whole segments are purged, so they must be small beside what triggers a snapshot.
    long segment =
        Math.max(
            SEGMENT_BYTES_MIN, Math.min(SEGMENT_BYTES_MAX, options.snapshots().logBytes() / 4));
    RaftServerConfigKeys.Log.setSegmentSizeMax(settings, SizeInBytes.valueOf(segment));
    RaftServerConfigKeys.Log.setPreallocatedSize(settings, FILL_BYTES);
    RaftServerConfigKeys.Log.setSegmentCacheNumMax(settings, 2);
    // It would write, and force to disk, one more entry for each commit.
    RaftServerConfigKeys.Log.setLogMetadataEnabled(settings, false);
    // LogRetention decides how much is purged.
    RaftServerConfigKeys.Log.setPurgeGap(settings, 1);
    // Triggered by this package, by octets and by time: entries are no measure of a log's size.
    RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(settings, false);
    // Copies of the store go from member to member beside the engine.
    RaftServerConfigKeys.Log.Appender.setInstallSnapshotEnabled(settings, false);
    RaftServerConfigKeys.Log.Appender.setBufferByteLimit(settings, APPEND_BYTES);
    RaftServerConfigKeys.Log.Appender.setBufferElementLimit(settings, 1024);
    // A commit would wait for up to a millisecond for company.
    RaftServerConfigKeys.Log.Appender.setWaitTimeMin(settings, millis(0));
  }

  private static void requests(RaftProperties settings) {
    RaftServerConfigKeys.Write.setElementLimit(settings, 4096);
    RaftServerConfigKeys.Write.setByteLimit(settings, SizeInBytes.valueOf(64L << 20));
    // Longer than any proposal is tried for, so that a proposal sent again is found to be the same;
    // and no longer, since every replica holds all results for that long.
    RaftServerConfigKeys.RetryCache.setExpiryTime(
        settings, TimeDuration.valueOf(RETRY_SECONDS, TimeUnit.SECONDS));
    GrpcConfigKeys.setMessageSizeMax(settings, SizeInBytes.valueOf(16L << 20));
  }

  private static TimeDuration millis(long millis) {
    return TimeDuration.valueOf(millis, TimeUnit.MILLISECONDS);
  }
}

package bindery.raft.ratis;

import bindery.raft.model.ReplicaOptions;
import bindery.raft.storage.DataDirectory;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.thirdparty.io.netty.channel.epoll.Epoll;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;

/**
 * Builds the Ratis configuration from the replica's options. The log is always fsynced, and Ratis's
 * own read path is not used.
 */
final class RatisProperties {
  /** Ratis caches and reloads whole segments, and several of them are on the heap at a time. */
  static final long SEGMENT_BYTES_MAX = 4L << 20;

  private static final long SEGMENT_BYTES_MIN = 64L << 10;
  private static final long RETRY_CACHE_SECONDS = 30;
  private static final int FAST_RETRIES = 300;
  private static final int SLOW_RETRIES = 1_000_000_000;
  private static final long SINGLE_NODE_ELECTION_MILLIS = 50;
  // Ratis preallocates this much at a time, and Linux (ext4 since 6.16) may rewrite all of it with
  // each fsync, however small the entry.
  private static final SizeInBytes PREALLOCATED_BYTES = SizeInBytes.valueOf(16L << 10);
  // The limit of one append request, and so of one entry. FollowerAppender sends smaller requests.
  private static final SizeInBytes APPEND_BYTES = SizeInBytes.valueOf(1L << 20);

  private RatisProperties() {}

  static RaftProperties create(
      ReplicaOptions options,
      InetSocketAddress listen,
      DataDirectory directory,
      boolean isBootstrapping) {
    RaftProperties settings = new RaftProperties();
    RaftServerConfigKeys.setStorageDir(
        settings, List.of(directory.raft().toFile().getAbsoluteFile()));
    GrpcConfigKeys.Server.setHost(settings, listen.getHostString());
    GrpcConfigKeys.Server.setPort(settings, listen.getPort());
    // One wake-up then sends an entry to all followers.
    GrpcConfigKeys.Client.setWorkerGroupSize(settings, 1);
    // Netty cannot load epoll from a noexec temporary directory. Ratis would fall back to NIO too,
    // but log a stack trace.
    GrpcConfigKeys.setUseEpoll(settings, Epoll.isAvailable());
    configureElections(
        settings, options, isBootstrapping && options.identity().members().size() == 1);
    configureLog(settings, options);
    configureRequests(settings);
    return settings;
  }

  private static void configureElections(
      RaftProperties settings, ReplicaOptions options, boolean isSingleNode) {
    long timeoutMillis = options.timing().election().toMillis();
    RaftServerConfigKeys.Rpc.setTimeoutMin(settings, millis(timeoutMillis));
    RaftServerConfigKeys.Rpc.setTimeoutMax(settings, millis(2 * timeoutMillis));
    // A single node has no leader to wait for.
    long firstTimeoutMillis = isSingleNode ? SINGLE_NODE_ELECTION_MILLIS : timeoutMillis;
    RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(settings, millis(firstTimeoutMillis / 2));
    RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(settings, millis(firstTimeoutMillis));
    RaftServerConfigKeys.Rpc.setRequestTimeout(
        settings, millis(Math.max(5_000, 2 * timeoutMillis)));
    // The default waits 5 s between attempts, longer than an election, so a returning member would
    // flap between follower and candidate. The first attempts are faster still, because a restarted
    // member answers no query until the leader reaches it.
    RaftServerConfigKeys.Log.Appender.setRetryPolicy(
        settings,
        retryPolicy(FAST_RETRIES, timeoutMillis / 10)
            + ","
            + retryPolicy(SLOW_RETRIES, timeoutMillis / 2));
    // Ratis would shut down after a long JVM pause. The other members handle that case.
    RaftServerConfigKeys.setCloseThreshold(settings, TimeDuration.valueOf(3650, TimeUnit.DAYS));
    RaftServerConfigKeys.setStagingTimeout(settings, TimeDuration.valueOf(60, TimeUnit.SECONDS));
  }

  private static String retryPolicy(int count, long delayMillis) {
    return Math.max(1, delayMillis) + "ms," + count;
  }

  private static void configureLog(RaftProperties settings, ReplicaOptions options) {
    // Whole segments are purged, so they must be small compared with the log size that triggers a
    // snapshot.
    long segment =
        Math.max(
            SEGMENT_BYTES_MIN, Math.min(SEGMENT_BYTES_MAX, options.snapshots().logBytes() / 4));
    RaftServerConfigKeys.Log.setSegmentSizeMax(settings, SizeInBytes.valueOf(segment));
    RaftServerConfigKeys.Log.setPreallocatedSize(settings, PREALLOCATED_BYTES);
    RaftServerConfigKeys.Log.setSegmentCacheNumMax(settings, 2);
    // Otherwise Ratis writes and fsyncs an extra entry for each commit.
    RaftServerConfigKeys.Log.setLogMetadataEnabled(settings, false);
    // LogRetention decides how much is purged.
    RaftServerConfigKeys.Log.setPurgeGap(settings, 1);
    // Snapshots are triggered by bytes and by time: the entry count does not measure a log's size.
    RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(settings, false);
    // Checkpoints are transferred outside Ratis.
    RaftServerConfigKeys.Log.Appender.setInstallSnapshotEnabled(settings, false);
    RaftServerConfigKeys.Log.Appender.setBufferByteLimit(settings, APPEND_BYTES);
    RaftServerConfigKeys.Log.Appender.setBufferElementLimit(settings, 1024);
    // Composed appends share one chain of futures, so after one failure all later ones fail.
    RaftServerConfigKeys.Log.setAppendEntriesComposeEnabled(settings, false);
    // Otherwise a commit waits up to a millisecond for more entries.
    RaftServerConfigKeys.Log.Appender.setWaitTimeMin(settings, millis(0));
  }

  private static void configureRequests(RaftProperties settings) {
    RaftServerConfigKeys.Write.setElementLimit(settings, 4096);
    RaftServerConfigKeys.Write.setByteLimit(settings, SizeInBytes.valueOf(64L << 20));
    // Longer than a proposal is retried, so that duplicates are detected, but not much longer,
    // since every replica holds all results for this time.
    RaftServerConfigKeys.RetryCache.setExpiryTime(
        settings, TimeDuration.valueOf(RETRY_CACHE_SECONDS, TimeUnit.SECONDS));
    GrpcConfigKeys.setMessageSizeMax(settings, SizeInBytes.valueOf(16L << 20));
  }

  private static TimeDuration millis(long millis) {
    return TimeDuration.valueOf(millis, TimeUnit.MILLISECONDS);
  }
}

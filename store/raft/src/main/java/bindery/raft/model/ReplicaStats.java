package bindery.raft.model;

import bindery.base.Timings;
import java.time.Duration;

/**
 * Holds a replica's statistics since startup.
 *
 * @param leaderChanges the number of leader changes that Ratis reported
 * @param commits a live histogram of the latency of proposals and logged barriers
 * @param failed proposals and logged barriers that failed or whose outcome is unknown
 * @param snapshotAge the time since the last Raft snapshot, or since startup
 */
public record ReplicaStats(
    long leaderChanges, Timings commits, long failed, Duration snapshotAge) {}

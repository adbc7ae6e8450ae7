package bindery.feed;

import bindery.v1.Open;
import bindery.v1.SyncProgress;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Describes a feeder's session on this node at one moment, for monitoring.
 *
 * @param endNanos when the feeder was last known to be connected, by the monotonic clock; empty
 *     while the session is open
 * @param sync this session's part of the resync in progress, if there is one
 * @param isSyncResumed whether that resync began in an earlier session
 * @param lagMillis the age of the updates that are being committed; empty if the feeder reports
 *     none or the session has ended
 */
public record SessionSnapshot(
    String source,
    String feeder,
    long session,
    Open.Mode mode,
    OptionalLong endNanos,
    Optional<SyncProgress> sync,
    boolean isSyncResumed,
    OptionalLong lagMillis) {}

package bindery.raft.model;

import bindery.base.Timings;
import java.util.Set;

/**
 * Describes how a leader delays the feed so that all replicas keep up with it.
 *
 * @param waiting the number of waiting proposals; 0 at a follower
 * @param delays a live histogram of how long admitted proposals waited
 * @param slowFollowers the members that are not waited for because they are persistently slow
 */
public record FlowControlStatus(int waiting, Timings delays, Set<String> slowFollowers) {}

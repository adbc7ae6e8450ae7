package bindery.raft;

import bindery.model.Timings;
import java.util.Set;

/**
 * Describes how a leader delays the feed so that all replicas keep up with it.
 *
 * @param waiting the proposals that wait now; 0 at a follower
 * @param delays how long each admitted proposal waited; keeps counting
 * @param slowFollowers the members that are not waited for because they are lastingly slow
 */
public record FlowControlStatus(int waiting, Timings delays, Set<String> slowFollowers) {}

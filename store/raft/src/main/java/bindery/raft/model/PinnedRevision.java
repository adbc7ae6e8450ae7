package bindery.raft.model;

/**
 * Identifies a revision at which every node has pinned a store snapshot.
 *
 * @param token the snapshot's random id; never 0
 */
public record PinnedRevision(long token, long revision) {}

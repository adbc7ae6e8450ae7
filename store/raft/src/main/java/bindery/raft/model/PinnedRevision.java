package bindery.raft.model;

/** Identifies a store snapshot that every node has pinned. The token is random and never 0. */
public record PinnedRevision(long token, long revision) {}

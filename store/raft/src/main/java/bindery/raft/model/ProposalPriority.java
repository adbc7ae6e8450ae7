package bindery.raft.model;

/** Classifies a proposal as live or bulk, which decides its order at the leader under full load. */
public enum ProposalPriority {
  /** A DHCPv6 client or an operator waits for the result. */
  LIVE,
  /** Part of an import or a resync. It gets a small share while live proposals wait. */
  BULK
}

package bindery.raft;

/** Orders the proposals that wait at the leader while the cluster is at full load. */
public enum ProposalPriority {
  /** A DHCPv6 client or an operator waits for the result. */
  LIVE,
  /** Part of an import or a resync. It gets a small share while live proposals wait. */
  BULK
}

package bindery.leasequery.stats;

/** Lists the transports of a leasequery. */
public enum Transport {
  TCP,
  UDP
}

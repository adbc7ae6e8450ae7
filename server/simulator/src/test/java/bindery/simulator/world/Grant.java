package bindery.simulator.world;

/** Describes one lease in one reply of the server. The {@link Ledger} records when it ends. */
public class Grant {
  private final String lease;
  private final String client;
  private final String line;
  private final boolean isPromised;
  private final long from;
  private final long expiry;
  private long validUntil;
  private Use use;
  private boolean isReplaced;

  /** The time in which a lease is used without a break. A grant shares it with its renewals. */
  private static final class Use {
    final long since;
    long until;

    Use(long since, long until) {
      this.since = since;
      this.until = until;
    }
  }

  /**
   * Creates a grant.
   *
   * @param line the client's location, as an observer names it: a port, a next hop or a remote-ID
   * @param isPromised false if no customer relies on the grant, as with a test client
   * @param expiry the end of the valid lifetime
   */
  public Grant(
      String lease, String client, String line, boolean isPromised, long from, long expiry) {
    this.lease = lease;
    this.client = client;
    this.line = line;
    this.isPromised = isPromised;
    this.from = from;
    this.expiry = expiry;
    validUntil = expiry;
    use = new Use(from, expiry);
  }

  public String lease() {
    return lease;
  }

  public String client() {
    return client;
  }

  public boolean isPromised() {
    return isPromised;
  }

  public long from() {
    return from;
  }

  public long expiry() {
    return expiry;
  }

  /** Returns the time of the expiry, the Release or the next reply, whichever is first. */
  public long validUntil() {
    return validUntil;
  }

  /** Returns the time from which the lease has been used without a break. */
  public long usedSince() {
    return use.since;
  }

  /** Returns a number that tells the renewals of a lease apart. */
  public long version() {
    return expiry;
  }

  /** Returns whether a later reply has taken the place of this one. */
  public boolean isReplaced() {
    return isReplaced;
  }

  /** Returns whether this is the last reply, and its client still uses the lease at this time. */
  public boolean isUsedAt(long time) {
    return !isReplaced && time < use.until;
  }

  /** Returns whether only renewals lie between two grants. */
  public boolean isSameUse(Grant other) {
    return use.equals(other.use);
  }

  /** Returns whether the grant is valid at some time of a range, which includes its ends. */
  public boolean isValidIn(long start, long end) {
    return from <= end && start <= validUntil;
  }

  boolean isUsedThroughout(long start, long end) {
    return use.since <= start && end <= use.until;
  }

  protected boolean acceptsLine(String candidate) {
    return line.equals(candidate);
  }

  void abandon(long time) {
    if (!isReplaced) {
      use.until = Math.min(use.until, time);
    }
  }

  void end(long time) {
    abandon(time);
    validUntil = Math.min(validUntil, time);
  }

  void replaceBy(Grant next) {
    boolean isUnbroken = isUsedAt(next.from) && isPromised == next.isPromised;
    end(next.from);
    isReplaced = true;
    if (isUnbroken) {
      use.until = next.expiry;
      next.use = use;
    }
  }

  @Override
  public String toString() {
    return "%s of client %s on %s from %s to %s".formatted(lease, client, line, from, validUntil);
  }
}

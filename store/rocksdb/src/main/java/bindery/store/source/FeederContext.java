package bindery.store.source;

import bindery.log.v1.Feeder;
import bindery.log.v1.Guest;
import bindery.log.v1.ResyncDifferences;
import bindery.log.v1.Source;
import bindery.log.v1.SourceOrBuilder;
import bindery.store.model.ClusterTime;
import bindery.store.model.ServerClock;
import bindery.store.row.DecodedExchange;

/**
 * Gives the lease rules the feeder that sent an item, its source and the cluster time. The rules
 * record their findings in the feeder's row, which the caller writes. Not thread-safe.
 */
public final class FeederContext {
  private static final long FRESH_SECONDS = 60;

  private final SourceOrBuilder source;
  private final Feeder.Builder feeder;
  private final ClusterTime time;
  private long guestChanges;

  public FeederContext(SourceOrBuilder source, Feeder.Builder feeder, ClusterTime time) {
    this.source = source;
    this.feeder = feeder;
    this.time = time;
  }

  /** Returns the context for a dry run of a resync that begins after every stored change. */
  public static FeederContext forDryRun(Source source, Feeder feeder, ClusterTime time) {
    Feeder.Builder copy = feeder.toBuilder().setSyncOpen(true).setSyncGeneration(Long.MAX_VALUE);
    copy.getDifferencesBuilder().setBegan(Long.MAX_VALUE / 2);
    if (copy.hasGuest()) {
      copy.getGuestBuilder().clearIsReplaying();
    }
    return new FeederContext(source, copy, time);
  }

  public SourceOrBuilder source() {
    return source;
  }

  public Feeder.Builder feeder() {
    return feeder;
  }

  public Guest.Builder changeGuest() {
    guestChanges++;
    return feeder.getGuestBuilder();
  }

  /** Returns true while the feeder may send old rows of a journal. */
  public boolean isReplaying() {
    return feeder.hasGuest() ? feeder.getGuestOrBuilder().getIsReplaying() : feeder.getSyncOpen();
  }

  /** Returns true unless a later row of a journal may still undo the exchange. */
  public boolean isLastRow(DecodedExchange exchange) {
    return exchange.isCurrent() || !isReplaying();
  }

  /**
   * Returns true if an exchange with this CLT has just happened by its server's clock. Only such an
   * exchange shows that the server's clock, and not its data, is behind a stored time.
   */
  public boolean isFresh(long cltt) {
    return Math.abs(cltt - serverTime()) <= FRESH_SECONDS;
  }

  public ClusterTime time() {
    return time;
  }

  /** Returns the time by the clock of the feeder's server, in seconds since 2000. */
  public long serverTime() {
    return time.second() + ServerClock.secondsAhead(feeder);
  }

  public void onResyncBegun(long sequence) {
    feeder.setDifferences(
        ResyncDifferences.newBuilder().setBegan(time.unixSeconds()).setFirstSequence(sequence));
  }

  /** Returns a number that grows when an exchange changes the feeder's row, even if it has lost. */
  public long modifications() {
    return feeder.getDifferencesOrBuilder().getCount() + guestChanges;
  }
}

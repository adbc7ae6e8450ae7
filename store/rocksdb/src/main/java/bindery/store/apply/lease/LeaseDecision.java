package bindery.store.apply.lease;

import bindery.store.row.BindingRecord;
import bindery.store.row.ClientLine;
import bindery.store.row.DecodedExchange;
import bindery.store.row.DecodedExchange.DecodedLease;
import bindery.store.row.LeaseRecord;
import bindery.store.row.Tombstone;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Describes what an exchange does to one lease: the verdict, the link and the binding. It is made
 * before any change, and never revised.
 */
public final class LeaseDecision {
  private final LeaseCandidate candidate;
  private final Verdict verdict;
  private final int link;
  private final Placement placement;

  /**
   * Describes where a put goes.
   *
   * @param line the line that the put has or assumes
   */
  record Placement(@Nullable BindingRecord target, ClientLine line, boolean createsBinding) {
    static final Placement NONE = new Placement(null, ClientLine.UNKNOWN, false);

    static Placement in(BindingRecord target, ClientLine line) {
      return new Placement(target, line, target.leases().isEmpty());
    }
  }

  LeaseDecision(LeaseCandidate candidate, Verdict verdict, int link, Placement placement) {
    this.candidate = candidate;
    this.verdict = verdict;
    this.link = link;
    this.placement = placement;
  }

  LeaseCandidate candidate() {
    return candidate;
  }

  public DecodedLease update() {
    return candidate.update();
  }

  public @Nullable BindingRecord binding() {
    return candidate.binding();
  }

  /** Returns the lease as it was stored before the exchange. */
  public @Nullable LeaseRecord existing() {
    return candidate.existing();
  }

  @Nullable Tombstone tombstone() {
    return candidate.tombstone();
  }

  List<LeaseCandidate.OtherLength> otherLengths() {
    return candidate.otherLengths();
  }

  Verdict verdict() {
    return verdict;
  }

  public boolean applies() {
    return verdict.applies();
  }

  /**
   * Returns true if the update has lost because of a hold, a takeover or a guest's later update.
   */
  public boolean isOlderThanUnseen() {
    return verdict == Verdict.OLDER_THAN_UNSEEN;
  }

  public int link() {
    return link;
  }

  /** Returns the binding of a put that applies; otherwise null. */
  @Nullable BindingRecord target() {
    return placement.target();
  }

  ClientLine line() {
    return placement.line();
  }

  boolean createsBinding() {
    return placement.createsBinding();
  }

  /**
   * Returns the CLT to store with the lease or tombstone, against which later updates are compared.
   *
   * <p>Usually this is the exchange's CLT. A journal row that wins as the server's current state
   * gets a CLT above those that it replaces, so that a replay of the journal cannot restore them. A
   * copy is not read from a journal, and needs no such adjustment.
   */
  long rank(DecodedExchange exchange) {
    long rank = exchange.cltt();
    LeaseRecord existing = existing();
    if (verdict == Verdict.CORRECTION && existing != null && !candidate.isPut()) {
      return Math.max(rank, existing.cltt()); // a copy of the ended lease must lose
    }
    if (verdict != Verdict.CURRENT_STATE || exchange.copy()) {
      return rank;
    }
    for (LeaseCandidate.OtherLength other : otherLengths()) {
      rank = Math.max(rank, other.lease().cltt() + 1);
    }
    Tombstone tombstone = tombstone();
    return Math.max(
        rank,
        existing != null ? existing.cltt() + 1 : tombstone != null ? tombstone.cltt() + 1 : 0);
  }
}

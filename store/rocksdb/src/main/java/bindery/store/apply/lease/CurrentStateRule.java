package bindery.store.apply.lease;

import bindery.log.v1.Feeder;
import bindery.log.v1.Lease.Operation;
import bindery.log.v1.ResyncDifferences;
import bindery.log.v1.SourceOrBuilder;
import bindery.model.DhcpTime;
import bindery.store.model.LevelRules;
import bindery.store.model.ServerClock;
import bindery.store.row.DecodedExchange;
import bindery.store.row.DecodedExchange.DecodedLease;
import bindery.store.row.LeaseRecord;
import bindery.store.row.Tombstone;
import bindery.store.source.FeederContext;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Lets a server's current state replace a stored lease with a newer CLT, from level 7 on. An
 * administrator can backdate a lease, and a clock can be set back, so the server's own order is the
 * stronger evidence.
 *
 * <p>That order says nothing about another server's updates. If the source has another live feeder,
 * or another source is involved, the CLT still decides, and a resync counts the differences.
 */
final class CurrentStateRule {
  // A change this shortly before a resync may not have reached the partner server yet.
  private static final long PROPAGATION_SECONDS = 5;

  private final FeederContext sender;
  private final SourceOrBuilder source;
  private final Feeder.Builder feeder;

  CurrentStateRule(FeederContext sender) {
    this.sender = sender;
    source = sender.source();
    feeder = sender.feeder();
  }

  /** Returns true if a put or end that has lost by its CLT wins as the server's current state. */
  boolean overrules(LeaseCandidate candidate, DecodedExchange exchange, LevelRules rules) {
    if (!rules.followsServerOrder()
        || !exchange.isCurrent()
        || differsUntil(candidate, exchange) <= sender.serverTime()) {
      return false;
    }
    // A copy may be outdated: the lease can change after the feeder has read it and before it is
    // sent. Journal rows arrive in order, so only another feeder can have sent a later change.
    boolean isOvertaken =
        exchange.copy()
            ? isChangedInResync(candidate)
            : rules.keepsUpdatesDuringResync() && isChangedByOtherFeeder(candidate);
    return isFromThisSource(candidate) && mayOverrule() && !isOvertaken;
  }

  /**
   * Counts a server's lease that has lost in a resync, unless a correction or a later update
   * resolves it.
   */
  void countDifference(LeaseCandidate candidate, DecodedExchange exchange, LevelRules rules) {
    boolean reportsConflicts = exchange.reportsConflicts() && rules.acceptsCorrections();
    if (!rules.followsServerOrder()
        || !(exchange.isCurrent() || (reportsConflicts && exchange.copy()))) {
      return;
    }
    long until = differsUntil(candidate, exchange);
    if (until > sender.serverTime()
        && !(reportsConflicts && isFromThisSource(candidate))
        && !isChangedInResync(candidate)
        && hasPropagated(candidate.rivals(), candidate.tombstone())) {
      ResyncDifferences.Builder differences = feeder.getDifferencesBuilder();
      differences
          .setCount(differences.getCount() + 1)
          .setExample(candidate.update().key().toString())
          .setUntil(
              Math.max(
                  differences.getUntil(),
                  DhcpTime.toUnixSeconds(Math.min(until, DhcpTime.INFINITY))));
    }
  }

  /**
   * Returns the time until which answers would differ depending on whether the update is applied.
   * That is the later expiry of the two versions of the lease, or 0 if the update makes no
   * difference.
   */
  static long differsUntil(LeaseCandidate candidate, DecodedExchange exchange) {
    DecodedLease update = candidate.update();
    LeaseRecord stored = candidate.existing();
    long storedEnd = stored == null ? 0 : stored.validEnd();
    if (update.operation() != Operation.PUT || exchange.client() == null) {
      return update.operation() == Operation.END && !exchange.copy() ? storedEnd : 0;
    }
    long end = DhcpTime.end(update.granted(), update.valid());
    boolean isEqual =
        stored != null
            && candidate.binding() != null
            && candidate.binding().client().equals(exchange.client())
            && storedEnd == end
            && stored.preferredEnd()
                == Math.min(end, DhcpTime.end(update.granted(), update.preferred()));
    return isEqual ? 0 : Math.max(end, storedEnd);
  }

  private boolean isChangedInResync(LeaseCandidate candidate) {
    return !feeder.getSyncOpen()
        || candidate.rivals().stream().anyMatch(this::isFromThisResync)
        || isFromThisResync(candidate.tombstone());
  }

  private boolean mayOverrule() {
    // Trust only a live feeder or a resync. A plain import may come from an outdated file.
    return (feeder.hasCoverage() || feeder.getSyncOpen())
        && source.getFeedersOrBuilderList().stream()
            .noneMatch(other -> other.hasCoverage() && other.getId() != feeder.getId());
  }

  /** Returns false if another source holds the stored lease, or has reported its end. */
  boolean isFromThisSource(LeaseCandidate candidate) {
    Tombstone tombstone = candidate.tombstone();
    boolean isOwnEnd =
        tombstone == null
            || tombstone.omittedBy() != null
            || source.getFeedersOrBuilderList().stream()
                .anyMatch(each -> each.getId() == tombstone.feeder());
    return isOwnEnd
        && candidate.rivals().stream().allMatch(lease -> lease.onlySource() == source.getId());
  }

  private boolean isChangedByOtherFeeder(LeaseCandidate candidate) {
    Tombstone tombstone = candidate.tombstone();
    boolean isEnded =
        tombstone != null
            && tombstone.omittedBy() == null
            && tombstone.feeder() != feeder.getId()
            && isFromThisResync(tombstone);
    return feeder.getSyncOpen()
        && (isEnded
            || candidate.rivals().stream()
                .anyMatch(lease -> lease.feeder() != feeder.getId() && isFromThisResync(lease)));
  }

  private boolean isFromThisResync(LeaseRecord lease) {
    return lease.sources().stream()
        .anyMatch(
            each -> each.id() == source.getId() && each.generation() >= feeder.getSyncGeneration());
  }

  private boolean isFromThisResync(@Nullable Tombstone tombstone) {
    return tombstone != null
        && tombstone.end() >= resyncBegan()
        && (tombstone.feeder() != feeder.getId()
            || tombstone.sequence() > feeder.getDifferencesOrBuilder().getFirstSequence());
  }

  private boolean hasPropagated(List<LeaseRecord> rivals, @Nullable Tombstone tombstone) {
    long before = resyncBegan() - PROPAGATION_SECONDS;
    return (tombstone == null || tombstone.end() < before)
        && rivals.stream()
            .allMatch(lease -> lease.cltt() - ServerClock.secondsAhead(feeder) < before);
  }

  private long resyncBegan() {
    return DhcpTime.ofUnixSeconds(feeder.getDifferencesOrBuilder().getBegan());
  }
}

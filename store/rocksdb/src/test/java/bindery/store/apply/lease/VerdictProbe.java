package bindery.store.apply.lease;

import bindery.log.v1.Item;
import bindery.model.DhcpTime;
import bindery.store.StoreView;
import bindery.store.model.EntryLimits;
import bindery.store.rocks.PinnedSnapshot;
import bindery.store.rocks.RowReader;
import bindery.store.source.FeederRecord;
import bindery.store.source.SourceTable;
import bindery.store.source.SweepHolds;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Shows the verdict that an exchange with one lease would get. The store does not report verdicts,
 * so this class runs the apply rules on an overlay that is never written.
 *
 * @param verdict the name of a {@link Verdict}
 * @param version the {@link LeaseVersion} of the stored state that the update competes with
 */
public record VerdictProbe(String verdict, boolean wins, long version) {
  /**
   * Tries the exchange as the feeder's next item, at the cluster time of the view.
   *
   * @throws IllegalArgumentException if the store would reject it
   */
  public static VerdictProbe of(StoreView view, String source, String feeder, Item exchange) {
    PinnedSnapshot pinned = view.pin();
    try {
      SourceTable sources = new SourceTable(pinned.reader(), view.clusterTime());
      FeederRecord sender = Objects.requireNonNull(sources.findFeeder(source, feeder));
      LeaseDecision decision = decide(pinned.reader(), sender, exchange);
      return new VerdictProbe(
          decision.verdict().name(),
          decision.applies(),
          LeaseVersion.of(decision.candidate().rivals(), decision.tombstone()));
    } finally {
      pinned.release();
    }
  }

  private static LeaseDecision decide(RowReader reader, FeederRecord sender, Item item) {
    long cltt = DhcpTime.ofUnixSeconds(item.getExchange().getCltt());
    if (sender.isGuest()) {
      sender.hosts().observeGuestClt(cltt);
    } else {
      sender.observeClt(cltt);
    }
    LinkResolver links = new LinkResolver(reader.topology(), () -> SourceTable.readStored(reader));
    links.registerSource(sender.source().id(), sender.source().name());
    List<LeaseDecision> found = new ArrayList<>();
    var result =
        new ExchangeApplier(
                new Overlay(
                    reader, EntryLimits.STANDARD, sender.time(), new SweepHolds(reader), links),
                links,
                null,
                (exchange, hint, subnet, decisions, origin, overlay, now) ->
                    found.addAll(decisions),
                (origin, lease) -> {},
                sender.time().second())
            .apply(
                new ExchangePrefetcher(
                    List.of(item), sender.source().id(), EntryLimits.STANDARD, links),
                0,
                sender.origin(sender.lastSequence() + 1),
                sender);
    if (found.isEmpty()) {
      throw new IllegalArgumentException("the store rejects this update: " + result);
    }
    return found.get(0);
  }
}

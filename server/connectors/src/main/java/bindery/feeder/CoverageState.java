package bindery.feeder;

import bindery.apiclient.StatusReader;
import bindery.base.Scheduler;
import bindery.v1.Item;
import java.util.function.Predicate;

/**
 * Holds what a long-running feeder knows about the completeness of its updates, and the senders
 * that report it.
 */
public record CoverageState(
    GapTracker gaps,
    ResyncState resyncs,
    ConfirmationSender confirmations,
    HeartbeatSender heartbeats) {
  /**
   * Creates the state of a feeder that has just started.
   *
   * @param feed queues an item without blocking, or returns false
   */
  public static CoverageState create(
      Predicate<Item> feed, StatusReader cluster, Scheduler scheduler) {
    GapTracker gaps = new GapTracker(scheduler);
    ConfirmationSender confirmations = new ConfirmationSender(feed, gaps);
    return new CoverageState(
        gaps,
        new ResyncState(gaps, confirmations),
        confirmations,
        new HeartbeatSender(feed, cluster));
  }
}

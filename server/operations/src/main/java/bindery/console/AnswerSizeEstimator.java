package bindery.console;

import bindery.store.scan.BindingCensus;
import bindery.store.scan.BindingSelector;
import java.util.OptionalLong;

/**
 * Estimates how many bindings an answer will contain, from the last binding census. The census is
 * some seconds old and includes ended bindings that are still retained.
 */
final class AnswerSizeEstimator {
  private AnswerSizeEstimator() {}

  /**
   * Returns the estimate. It is empty if the census is partial, and for queries that it does not
   * cover: by client, remote-ID or address, or by relay on selected links.
   */
  static OptionalLong estimate(BindingSelector selector, BindingCensus census) {
    if (census.isPartial()) {
      return OptionalLong.empty();
    }
    if (selector instanceof BindingSelector.ByLink byLink) {
      return OptionalLong.of(
          byLink.links().stream().mapToLong(link -> census.byLink().getOrDefault(link, 0L)).sum());
    }
    if (selector instanceof BindingSelector.ByRelay byRelay && byRelay.links().isEmpty()) {
      return OptionalLong.of(census.byRelay().getOrDefault(byRelay.relay(), 0L));
    }
    return OptionalLong.empty();
  }
}

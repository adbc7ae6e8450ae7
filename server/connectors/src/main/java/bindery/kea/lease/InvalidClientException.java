package bindery.kea.lease;

import bindery.feeder.FeedEntry.Skipped;

/**
 * Signals a lease that is well-formed except for the size of its DUID. A resync skips such a lease
 * and still counts as complete; see {@link Skipped}.
 */
public final class InvalidClientException extends MalformedLeaseException {
  InvalidClientException(int duidSize) {
    super(Skipped.invalidDuid(duidSize));
  }
}

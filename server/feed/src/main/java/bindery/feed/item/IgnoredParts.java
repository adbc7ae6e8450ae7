package bindery.feed.item;

import bindery.v1.ItemWarning;
import bindery.v1.RejectReason;
import java.util.Optional;

/**
 * Collects the parts of one exchange that the node ignores in order to keep its leases.
 *
 * <p>A relay or a client chose these parts, and the DHCPv6 server granted the leases anyway, so the
 * feeder cannot correct them. Only the first part is described; the others are counted. Not
 * thread-safe.
 */
final class IgnoredParts {
  private RejectReason reason = RejectReason.REJECT_REASON_UNSPECIFIED;
  private String first = "";
  private int count;

  /** Records one part; the message says what was found, what was expected and what was done. */
  void add(RejectReason kind, String message) {
    if (count++ == 0) {
      reason = kind;
      first = message;
    }
  }

  /** Returns the warning for the feeder, without its sequence; empty if nothing was ignored. */
  Optional<ItemWarning> warning() {
    if (count == 0) {
      return Optional.empty();
    }
    String message = count == 1 ? first : first + " (and " + (count - 1) + " more)";
    return Optional.of(ItemWarning.newBuilder().setReason(reason).setMessage(message).build());
  }
}

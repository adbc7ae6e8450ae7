package bindery.leasequery.admission;

import bindery.leasequery.stats.RequestorAddress;
import io.netty.channel.Channel;

/** Controls an open leasequery connection. All methods are thread-safe and return at once. */
public interface Connection {
  /** The reason for stopping a connection whose address is no longer allowed. */
  String NOT_LISTED = "this requestor was removed from the access list";

  RequestorAddress requestor();

  Channel channel();

  /** Closes this idle connection to make way for others, unless it was used meanwhile. */
  void evict();

  /** Terminates the active answer if the requestor's access rule has changed. */
  void rulesChanged();

  /**
   * Closes the connection if the requestor has no more queries. An active answer would never end,
   * so it gets QueryTerminated.
   */
  void finish(String reason);

  /** Ends every answer with QueryTerminated, then closes the connection. */
  void stop(String reason);
}

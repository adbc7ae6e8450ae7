package bindery.watch;

import bindery.store.ChangeSource;
import java.time.Duration;

/**
 * Holds the timeouts of a Watch stream.
 *
 * @param heartbeatInterval the idle time before progress is reported
 * @param stallTimeout how long cluster time may stall before the client is sent to another node
 * @param sendTimeout how long the client may leave a response unread before the call ends
 */
record WatchTimeouts(Duration heartbeatInterval, Duration stallTimeout, Duration sendTimeout) {
  static final WatchTimeouts DEFAULTS =
      new WatchTimeouts(Duration.ofSeconds(10), ChangeSource.STALL_TIMEOUT, Duration.ofMinutes(1));
}

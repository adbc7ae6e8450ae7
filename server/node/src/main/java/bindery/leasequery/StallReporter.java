package bindery.leasequery;

import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs and counts a connection that is dropped for making too little progress. Thread-safe. */
record StallReporter(Requestor requestor, LeasequeryStats stats) {
  private static final Logger LOG = LoggerFactory.getLogger(StallReporter.class);

  private static final String DATA_TIMEOUT_OPTION =
      "leasequery.data-timeout, or data-timeout of its entry";

  /** Reports a frame that is still incomplete after the timeout (S-06). */
  void reportFrame(int missingBytes, Duration timeout) {
    stats.count(LeasequeryCounter.STALLED);
    LOG.warn(
        "event=frame_stalled from={} missing={} limit_ms={} option=\"{}\" closing the"
            + " connection because a message from the requestor still lacks this many bytes after"
            + " the timeout; check the requestor and the network",
        requestor,
        missingBytes,
        timeout.toMillis(),
        DATA_TIMEOUT_OPTION);
  }

  /** Reports an active answer that sent nothing within the timeout. */
  void reportActiveAnswer(long bytesSent, Duration timeout) {
    stats.count(LeasequeryCounter.STALLED);
    LOG.warn(
        "event=active_query_stalled from={} moved={} limit_ms={} disconnecting an active"
            + " leasequery requestor that read nothing within the timeout (moved is the total of"
            + " bytes sent); check the requestor and the network",
        requestor,
        bytesSent,
        timeout.toMillis());
  }

  /** Reports answers that sent less than the minimum within the timeout (S-07). */
  void reportAnswers(long bytesSent, int minBytes, Duration timeout) {
    stats.count(LeasequeryCounter.STALLED);
    LOG.warn(
        "event=answer_stalled from={} moved={} expected={} limit_ms={} option=\"{}\""
            + " disconnecting a requestor that read fewer bytes (moved) than expected within the"
            + " timeout; check the requestor and the network, or raise its data-timeout",
        requestor,
        bytesSent,
        minBytes,
        timeout.toMillis(),
        "leasequery.least-progress, " + DATA_TIMEOUT_OPTION);
  }
}

package bindery.kea;

import bindery.feeder.HeartbeatSender;
import bindery.kea.config.KeaConfigMonitor;
import java.io.IOException;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Polls Kea's control socket and triggers a heartbeat to the cluster whenever Kea responds. Not
 * thread-safe.
 */
final class KeaLivenessProbe {
  private static final Logger LOG = LoggerFactory.getLogger(KeaLivenessProbe.class);
  private final KeaConfigMonitor kea;
  private final HeartbeatSender heartbeats;
  private boolean isResponding = true;

  KeaLivenessProbe(KeaConfigMonitor kea, HeartbeatSender heartbeats) {
    this.kea = kea;
    this.heartbeats = heartbeats;
  }

  /** Polls Kea once, and returns the delay until the next poll. */
  Duration poll() throws InterruptedException {
    probe();
    return heartbeats.fetchInterval();
  }

  private void probe() throws InterruptedException {
    try {
      kea.checkStatus();
      heartbeats.request();
      if (!isResponding) {
        LOG.warn(
            "event=kea_answers Kea responds on its control socket again; resuming heartbeats to the"
                + " cluster");
      }
      isResponding = true;
    } catch (IOException e) {
      if (isResponding) {
        LOG.warn(
            "event=kea_silent {}; sending no heartbeats to the cluster until Kea responds on its"
                + " control socket",
            e.getMessage());
      }
      isResponding = false;
    }
  }
}

package bindery.kea;

import bindery.apiclient.AdminClient;
import bindery.feeder.HeartbeatInterval;
import bindery.feeder.tail.LeaseFileTailer.BackgroundTask;
import bindery.kea.config.KeaConfigMonitor;
import java.io.IOException;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Polls Kea's control socket and triggers a heartbeat to the cluster whenever Kea responds. The
 * interval comes from {@link HeartbeatInterval}. Not thread-safe.
 */
final class KeaLivenessProbe implements BackgroundTask {
  private static final Logger LOG = LoggerFactory.getLogger(KeaLivenessProbe.class);
  private final KeaConfigMonitor kea;
  private final HeartbeatInterval interval;
  private final Runnable sendHeartbeat;
  private boolean isResponding = true;

  KeaLivenessProbe(KeaConfigMonitor kea, AdminClient cluster, Runnable sendHeartbeat) {
    this.kea = kea;
    interval = new HeartbeatInterval(cluster);
    this.sendHeartbeat = sendHeartbeat;
  }

  @Override
  public String name() {
    return "kea-probe";
  }

  @Override
  public boolean requestsHeartbeats() {
    return true;
  }

  @Override
  public Duration runOnce() throws InterruptedException {
    probe();
    return interval.fetch();
  }

  private void probe() throws InterruptedException {
    try {
      kea.checkStatus();
      sendHeartbeat.run();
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

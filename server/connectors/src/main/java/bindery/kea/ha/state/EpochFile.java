package bindery.kea.ha.state;

import bindery.feeder.StateFile;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the HA feeder's last epoch in the file {@code epoch}. Not thread-safe. */
public final class EpochFile {
  private static final Logger LOG = LoggerFactory.getLogger(EpochFile.class);

  private final StateFile file;

  public EpochFile(Path directory) {
    file = new StateFile(directory.resolve("epoch"));
  }

  /**
   * Returns and stores an epoch that is at least the given one, and above all earlier ones, even if
   * the clock went backwards. Blocks on the write.
   */
  public long reserve(long minimum) {
    AtomicLong stored = new AtomicLong();
    file.load(
        lines -> stored.set(Long.parseLong(String.join(" ", lines).strip())),
        (path, reason) ->
            LOG.warn(
                "event=kea_epoch_unreadable cannot read {}: {}; this file holds the feeder's"
                    + " last epoch (feed session number); continuing with a new epoch based on the"
                    + " current time; check the file",
                path,
                reason));
    long next = Math.max(minimum, stored.get() + 1);
    file.save(
        next + "\n",
        (path, reason) ->
            LOG.warn(
                "event=kea_epoch_unwritten cannot write {}: {}; this file holds the feeder's"
                    + " last epoch (feed session number); feeding continues, but the cluster may"
                    + " refuse the feeder after a restart if the clock was set back; check its"
                    + " directory's space and permissions",
                path,
                reason));
    return next;
  }
}

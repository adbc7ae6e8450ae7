package bindery.kea.check;

import bindery.kea.config.KeaRequirement;
import bindery.v1.Finding;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs each change in the findings about Kea. Not thread-safe. */
public final class FindingLog {
  private static final Logger LOG = LoggerFactory.getLogger(FindingLog.class);

  private List<Finding> findings = List.of();

  /** Logs what differs from the last call. */
  public void update(List<Finding> next) {
    for (Finding finding : next) {
      if (findings.contains(finding)) {
        continue;
      }
      if (KeaRequirement.isNote(finding)) {
        LOG.info(
            "event=kea_note check={} {}", KeaRequirement.labelOf(finding), finding.getMessage());
      } else {
        LOG.warn("event=kea_check_failed check={} {}", finding.getName(), finding.getMessage());
      }
    }
    for (Finding finding : findings) {
      if (next.stream().noneMatch(other -> other.getName().equals(finding.getName()))) {
        LOG.info(
            "event=kea_check_passed check={} Kea passes this check again",
            KeaRequirement.labelOf(finding));
      }
    }
    findings = next;
  }

  /** Logs that the cluster has refused the findings. */
  public static void warnNotReported(String reason) {
    LOG.warn(
        "event=kea_check_not_reported {}; the nodes do not show the results of the feeder's checks"
            + " of Kea until a retry succeeds",
        reason);
  }
}

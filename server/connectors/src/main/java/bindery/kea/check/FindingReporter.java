package bindery.kea.check;

import bindery.apiclient.ApiException;
import bindery.apiclient.ServerList;
import bindery.base.BackgroundRunner;
import bindery.base.Scheduler;
import bindery.feeder.FeederNameGuard;
import bindery.feeder.FindingSender;
import bindery.kea.config.KeaRequirement;
import bindery.v1.Finding;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks Kea on a background thread, logs each change, and reports the findings to the cluster. */
public final class FindingReporter implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(FindingReporter.class);

  private final BackgroundRunner runner;

  private final KeaChecker checker;
  private final FindingSender sender;

  // Confined to the runner's thread.
  private List<Finding> findings = List.of();
  private Consumer<List<Finding>> changeListener = unused -> {};
  private Predicate<List<Finding>> mayReport = unused -> true;
  private Supplier<List<Finding>> otherFindings = List::of;

  /** Creates a reporter without starting it. The caller closes the servers. */
  public FindingReporter(
      KeaChecker checker, ServerList servers, String source, String feeder, Scheduler scheduler) {
    this.checker = checker;
    sender = new FindingSender(servers, source, feeder, scheduler::nanoTime);
    runner = scheduler.newRunner("kea-checks", 1, FindingReporter::logFailure);
  }

  /** Also passes each change of the findings to a listener. Call it before {@link #start}. */
  public void onChange(Consumer<List<Finding>> listener) {
    changeListener = listener;
  }

  /** Only logs the findings while the feeder waits for its name. Call it before {@link #start}. */
  public void guardWith(FeederNameGuard guard) {
    mayReport = guard::admitFindings;
  }

  /** Also reports these findings, which their owner logs. Call it before {@link #start}. */
  public void include(Supplier<List<Finding>> others) {
    otherFindings = others;
  }

  public void start() {
    runner.repeat("kea-checks", Duration.ZERO, FindingSender.INTERVAL, this::run);
  }

  private void run() throws InterruptedException {
    List<Finding> next = checker.check();
    if (!next.equals(findings)) {
      logChanges(next);
      changeListener.accept(next);
      findings = next;
    }
    List<Finding> all = Stream.concat(otherFindings.get().stream(), findings.stream()).toList();
    if (mayReport.test(all)) {
      report(all);
    }
  }

  private void logChanges(List<Finding> next) {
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
  }

  private void report(List<Finding> all) throws InterruptedException {
    try {
      sender.update(all);
    } catch (ApiException e) {
      warnNotReported(String.valueOf(e.getMessage()));
    }
  }

  private void warnNotReported(String reason) {
    if (!runner.isClosed()) {
      LOG.warn(
          "event=kea_check_not_reported {}; the nodes do not show the results of the feeder's checks of Kea until a retry succeeds",
          reason);
    }
  }

  private static void logFailure(String summary, Throwable failure) {
    LOG.warn(
        "event=kea_check_not_reported {}; internal error while checking Kea; the checks will be"
            + " retried; this is a bug, please report it",
        summary,
        failure);
  }

  @Override
  public void close() {
    runner.close();
  }
}

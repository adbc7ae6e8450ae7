package bindery.kea;

import bindery.feeder.FeederRuntime;
import bindery.kea.check.FindingLog;
import bindery.kea.check.KeaChecker;
import bindery.kea.config.KeaConfigMonitor;
import bindery.kea.link.KeaLinkSync;
import bindery.kea.link.LinkImporter;
import bindery.v1.Finding;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** Runs what both Kea feeders do with Kea's configuration: import its links, and check it. */
public final class KeaTasks {
  private final FeederRuntime runtime;
  private final KeaLinkSync links;

  /**
   * Creates the tasks without starting them.
   *
   * @param onLinkChanged receives a line for each link that an import changes
   * @param onImported receives a summary line for each import
   */
  public KeaTasks(
      FeederRuntime runtime,
      KeaConfigMonitor monitor,
      Consumer<String> onLinkChanged,
      Consumer<String> onImported) {
    this.runtime = runtime;
    links =
        new KeaLinkSync(
            monitor,
            runtime.options().source(),
            new LinkImporter(runtime.newLinkClient(), onLinkChanged),
            onImported,
            runtime.scheduler()::nanoTime);
    links.guardWith(runtime.guard());
  }

  public KeaLinkSync links() {
    return links;
  }

  /**
   * Starts the import and the checks.
   *
   * @param combine receives the findings about Kea after each check, and returns all findings of
   *     the feeder
   */
  public void start(KeaChecker checker, UnaryOperator<List<Finding>> combine) {
    checker.includeProblems(links::problems);
    runtime.importLinks(links);
    FindingLog log = new FindingLog();
    runtime.reportFindings(
        () -> {
          List<Finding> findings = checker.check();
          log.update(findings);
          return combine.apply(findings);
        },
        FindingLog::warnNotReported);
  }
}

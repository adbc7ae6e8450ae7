package bindery.cli.query;

import bindery.cli.print.BindingWriter;
import bindery.cli.print.PcapWriter;
import bindery.cli.print.QueryTotals;
import bindery.client.ExchangeObserver;
import bindery.client.Requestor;
import bindery.command.ExitCode;
import bindery.command.ProgressLine;
import bindery.command.StopHook;
import java.util.Optional;

/** Runs queries against the first server that can answer them, and streams the results. */
final class FailoverQueryRunner {
  private final QueryPlan plan;
  private final QueryTotals totals;

  FailoverQueryRunner(QueryPlan plan) {
    this.plan = plan;
    this.totals = new QueryTotals(plan.multipleQueries());
  }

  /**
   * Runs the queries, writes the answers, and prints totals and errors.
   *
   * @throws QueryKeyReader.BadKeyException if a line of standard input is not a valid key
   */
  ExitCode run() throws InterruptedException {
    long startNanos = System.nanoTime();
    Optional<PcapWriter> capture = plan.openCapture();
    Requestor requestor =
        new Requestor(
            plan.servers(),
            plan.options(),
            plan.retries(),
            capture.map(PcapWriter::newObserver).orElse(ExchangeObserver.NONE));
    try (StopHook hook = plan.stopHook(requestor::close);
        BindingWriter writer = plan.newWriter(totals, false)) {
      hook.start();
      runQueries(requestor, writer);
      finish(writer, capture, startNanos);
      return report(writer, requestor.strayMessages());
    } catch (QueryKeyReader.BadKeyException e) { // earlier results remain valid
      printTotals(startNanos);
      throw e;
    } catch (BindingWriter.OutputClosedException e) {
      return ExitCode.OK; // the reader closed our output
    }
  }

  private void finish(BindingWriter writer, Optional<PcapWriter> capture, long startNanos) {
    writer.finish(totals.exitCode());
    capture.ifPresent(PcapWriter::close);
    printTotals(startNanos);
  }

  private void printTotals(long startNanos) {
    if (totals.hasResult()) {
      plan.err().println(totals.summary(System.nanoTime() - startNanos));
    }
  }

  /** Also closes the requestor, so that the capture includes the connection teardown. */
  private void runQueries(Requestor requestor, BindingWriter writer) throws InterruptedException {
    long startNanos = System.nanoTime();
    try (requestor;
        ProgressLine progress =
            new ProgressLine(
                plan.err(),
                plan.drawsProgress(false),
                () -> totals.formatProgress(System.nanoTime() - startNanos))) {
      progress.start();
      requestor.ask(plan.queries(), new QueryListener(totals, Optional.of(writer), progress));
    }
  }

  private ExitCode report(BindingWriter writer, long strayMessages) {
    plan.warnAboutStrayMessages(strayMessages);
    totals.errors().forEach(error -> plan.err().println("Error: " + error));
    ExitCode exitCode = totals.exitCode();
    if (exitCode == ExitCode.NOTHING_FOUND) {
      plan.err().println("nothing found");
    }
    if (!writer.omissionMessage().isEmpty()) {
      plan.err().println("Error: " + writer.omissionMessage());
      return exitCode == ExitCode.OK ? ExitCode.INCOMPLETE : exitCode;
    }
    return exitCode;
  }
}

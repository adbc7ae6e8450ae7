package bindery.cli.query;

import bindery.cli.print.BindingWriter;
import bindery.cli.print.QueryTotals;
import bindery.client.AnswerReceiver;
import bindery.client.QueryResult;
import bindery.command.ProgressLine;
import bindery.model.HostPort;
import bindery.wire.ClientData;
import bindery.wire.LeaseQuery;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;

/** Adds leasequery answers to the totals, and passes each binding straight to the writer. */
final class QueryListener implements AnswerReceiver {
  private final QueryTotals totals;
  private final Optional<BindingWriter> writer;
  private final ProgressLine progress;

  QueryListener(QueryTotals totals, Optional<BindingWriter> writer, ProgressLine progress) {
    this.totals = totals;
    this.writer = writer;
    this.progress = progress;
  }

  @Override
  public void clientData(LeaseQuery query, OptionalLong baseTime, ClientData data) {
    totals.count(query, data);
    writer.ifPresent(
        output -> output.writeBinding(new BindingWriter.Origin(query, baseTime, ""), data));
  }

  @Override
  public boolean restarts(LeaseQuery query) {
    boolean allowsRestart = writer.map(BindingWriter::allowsRestart).orElse(true);
    if (allowsRestart) {
      totals.markRetried(query);
    }
    return allowsRestart;
  }

  @Override
  public void ended(LeaseQuery query, QueryResult result, Optional<HostPort> server) {
    totals.recordResult(query, result, server);
  }

  @Override
  public void retrying(String reason, Duration wait) {
    progress.printAbove(
        reason + String.format(Locale.ROOT, "; trying again in %.1f s", wait.toMillis() / 1e3));
  }
}

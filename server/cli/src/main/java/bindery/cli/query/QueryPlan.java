package bindery.cli.query;

import bindery.cli.print.BindingCsvWriter;
import bindery.cli.print.BindingJsonWriter;
import bindery.cli.print.BindingTableWriter;
import bindery.cli.print.BindingWriter;
import bindery.cli.print.CountWriter;
import bindery.cli.print.DiscardingWriter;
import bindery.cli.print.PcapWriter;
import bindery.cli.print.QueryFormat;
import bindery.cli.print.QueryTotals;
import bindery.cli.print.RouteWriter;
import bindery.client.ClientOptions;
import bindery.client.RetryOptions;
import bindery.command.Invocation;
import bindery.command.StopHook;
import bindery.model.HostPort;
import bindery.util.Plural;
import bindery.wire.LeaseQuery;
import java.io.PrintWriter;
import java.time.Clock;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/**
 * Holds the validated settings of one {@code bindery query} run, and creates its output writers.
 *
 * @param queries consumed lazily
 * @param multipleQueries whether there may be more than one query
 * @param slack the tolerance when comparing lease expiry times
 */
record QueryPlan(
    Invocation invocation,
    List<HostPort> servers,
    ClientOptions options,
    RetryOptions retries,
    Iterator<LeaseQuery> queries,
    boolean multipleQueries,
    OutputArguments output,
    Duration slack,
    PrintWriter out,
    PrintWriter err) {
  /** The time to write received data after a signal; generous, for a busy machine. */
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

  /** Creates the format's writer; {@code merged} means that there are several servers. */
  BindingWriter newWriter(QueryTotals totals, boolean merged) {
    if (output.count()) {
      return new CountWriter(out, output.format(), totals);
    }
    return switch (output.format()) {
      case table -> new BindingTableWriter(out, invocation.columns(), multipleQueries, merged);
      case json -> new BindingJsonWriter(out, multipleQueries);
      case csv -> new BindingCsvWriter(out);
      case routes -> new RouteWriter(out, err, output.interfaceName(), output.routeRules(), totals);
      case pcap -> new DiscardingWriter(out);
    };
  }

  /** Returns a hook that stops the queries on a signal and waits until the output is written. */
  StopHook stopHook(Runnable stop) {
    return new StopHook(
        stop,
        STOP_TIMEOUT,
        stopped -> {
          if (!stopped) {
            err.println("Error: timed out while stopping; some received bindings were not written");
          }
          err.flush();
        });
  }

  void warnAboutStrayMessages(long messages) {
    if (messages > 0) {
      err.println(
          "Warning: ignored "
              + Plural.of(messages, "message")
              + " from the server that matched no query");
    }
  }

  Optional<PcapWriter> openCapture() {
    return output.format() == QueryFormat.pcap
        ? Optional.of(new PcapWriter(invocation.out(), Clock.systemUTC()))
        : Optional.empty();
  }

  /**
   * Returns true if there is a terminal and progress would not interleave with data on it.
   *
   * @param isOutputDeferred whether data is written only at the end
   */
  boolean drawsProgress(boolean isOutputDeferred) {
    return invocation.terminal()
        && (isOutputDeferred || output.count() || invocation.columns().isEmpty());
  }
}

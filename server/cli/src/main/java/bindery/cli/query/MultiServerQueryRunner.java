package bindery.cli.query;

import bindery.cli.print.BindingWriter;
import bindery.cli.print.DifferenceWriter;
import bindery.cli.print.PcapWriter;
import bindery.cli.print.QueryTotals;
import bindery.client.ExchangeObserver;
import bindery.client.Requestor;
import bindery.client.merge.CollectedLeases;
import bindery.client.merge.LeaseDifference;
import bindery.client.merge.LeaseGroups;
import bindery.client.merge.MergedBindings;
import bindery.command.CommandException;
import bindery.command.ExitCode;
import bindery.command.ProgressLine;
import bindery.command.StopHook;
import bindery.util.Plural;
import bindery.wire.LeaseQuery;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/**
 * Sends every query to several servers in parallel, spools the answers to disk, then merges or
 * compares them (RFC 5460 6.4).
 */
final class MultiServerQueryRunner {
  static final int QUERIES_MAX = 100_000;

  private static final long MEMORY_BYTES =
      32L << 20; // for all servers together; the merge uses as much again

  private static final int STOP_TIMEOUT_SECONDS = 5;

  private final QueryPlan plan;
  private final List<LeaseQuery> queries = new ArrayList<>();
  private final List<QueryTotals> totals = new ArrayList<>();

  /** Also read by the stop hook, which closes the requestors added so far. */
  private final List<Requestor> requestors = new CopyOnWriteArrayList<>();

  MultiServerQueryRunner(QueryPlan plan) {
    this.plan = plan;
    plan.servers().forEach(server -> totals.add(new QueryTotals(plan.multipleQueries())));
  }

  @FunctionalInterface
  private interface AnswerProcessor {
    ExitCode run(List<CollectedLeases> answers) throws IOException;
  }

  ExitCode merge() throws CommandException, InterruptedException {
    return collectAndProcess(this::merge);
  }

  ExitCode compare() throws CommandException, InterruptedException {
    return collectAndProcess(this::compare);
  }

  private void readQueries() {
    while (plan.queries().hasNext()) {
      if (queries.size() == QUERIES_MAX) {
        throw new QueryKeyReader.BadKeyException(
            "too many keys for --all or --diff (expected at most " + QUERIES_MAX + ")");
      }
      queries.add(plan.queries().next());
    }
  }

  private ExitCode collectAndProcess(AnswerProcessor processor)
      throws CommandException, InterruptedException {
    readQueries();
    Path directory = plan.invocation().tempDirectory();
    try {
      return collectAndProcess(directory, processor);
    } catch (BindingWriter.OutputClosedException e) {
      return ExitCode.OK; // the reader closed our output
    } catch (IOException | UncheckedIOException e) {
      throw new CommandException(
          ExitCode.ERROR,
          "cannot write temporary files in %s: %s (set TMPDIR to another directory)"
              .formatted(directory, reason(e)),
          e);
    }
  }

  private static String reason(Exception e) {
    Throwable cause = e instanceof UncheckedIOException unchecked ? unchecked.getCause() : e;
    return cause instanceof NoSuchFileException
        ? "no such directory"
        : cause instanceof AccessDeniedException
            ? "permission denied"
            : String.valueOf(cause == null ? e.getMessage() : cause.getMessage());
  }

  private ExitCode collectAndProcess(Path directory, AnswerProcessor processor)
      throws IOException, InterruptedException {
    List<CollectedLeases> answers = new ArrayList<>();
    Optional<PcapWriter> capture = plan.openCapture();
    try (StopHook hook = plan.stopHook(() -> requestors.forEach(Requestor::close))) {
      hook.start();
      long startNanos = System.nanoTime();
      long strayMessages;
      try (ProgressLine progress =
          new ProgressLine(plan.err(), plan.drawsProgress(true), () -> progress(startNanos))) {
        for (int i = 0; i < plan.servers().size(); i++) {
          answers.add(
              new CollectedLeases(
                  i,
                  directory,
                  MEMORY_BYTES / plan.servers().size(),
                  Clock.systemUTC(),
                  new QueryListener(totals.get(i), Optional.empty(), progress)));
        }
        progress.start();
        strayMessages = queryAll(answers, capture);
      }
      capture.ifPresent(PcapWriter::close);
      for (int i = 0; i < answers.size(); i++) {
        if (totals.get(i).hasResult()) {
          plan.err().println(totals.get(i).summary(System.nanoTime() - startNanos));
        }
        for (String error : totals.get(i).errors()) {
          plan.err().println("Error: " + plan.servers().get(i) + ": " + error);
        }
      }
      plan.warnAboutStrayMessages(strayMessages);
      return processor.run(answers);
    } finally {
      for (CollectedLeases answer : answers) {
        answer.close();
      }
    }
  }

  private String progress(long startNanos) {
    QueryTotals.Counts all = QueryTotals.Counts.NONE;
    for (QueryTotals serverTotals : totals) {
      all = all.plus(serverTotals.counts());
    }
    return QueryTotals.formatProgress(all, System.nanoTime() - startNanos);
  }

  /**
   * Queries each server on its own thread. The first failure stops the others, which have exited
   * when this returns.
   *
   * @return the number of messages that matched no query
   */
  private long queryAll(List<CollectedLeases> answers, Optional<PcapWriter> capture)
      throws InterruptedException {
    ExecutorService threads = Executors.newFixedThreadPool(answers.size());
    ExecutorCompletionService<Void> completions = new ExecutorCompletionService<>(threads);
    try {
      for (int i = 0; i < answers.size(); i++) {
        CollectedLeases answer = answers.get(i);
        Requestor requestor =
            new Requestor(
                List.of(plan.servers().get(i)),
                plan.options(),
                plan.retries(),
                capture.map(PcapWriter::newObserver).orElse(ExchangeObserver.NONE));
        requestors.add(requestor);
        completions.submit(
            () -> {
              requestor.ask(queries.iterator(), answer);
              return null;
            });
      }
      for (int i = 0; i < answers.size(); i++) {
        completions.take().get();
      }
      return requestors.stream().mapToLong(Requestor::strayMessages).sum();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof RuntimeException failure) {
        throw failure;
      }
      throw new IllegalStateException(e.getCause());
    } finally {
      requestors.forEach(Requestor::close);
      threads.shutdownNow();
      // Closing unblocks network waits, but a disk write in progress takes longer.
      var unused = threads.awaitTermination(STOP_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }
  }

  private ExitCode merge(List<CollectedLeases> answers) throws IOException {
    QueryTotals merged = new QueryTotals(plan.multipleQueries());
    Map<Integer, LeaseQuery> byTransactionId = new HashMap<>();
    queries.forEach(query -> byTransactionId.put(query.transactionId(), query));
    String omission;
    ExitCode exitCode;
    try (BindingWriter writer = plan.newWriter(merged, true)) {
      long conflicts =
          MergedBindings.merge(
              answers,
              plan.invocation().tempDirectory(),
              MEMORY_BYTES,
              (origin, data) -> {
                LeaseQuery query =
                    Optional.ofNullable(byTransactionId.get(origin.query())).orElseThrow();
                merged.count(query, data);
                writer.writeBinding(
                    new BindingWriter.Origin(
                        query, origin.baseTime(), plan.servers().get(origin.server()).toString()),
                    data);
              });
      exitCode = exitCode(merged.counts().bindings() > 0);
      writer.finish(exitCode);
      omission = writer.omissionMessage();
      if (totals.stream().anyMatch(QueryTotals::hasResult)) {
        printMergeSummary(merged.counts(), conflicts);
      }
    }
    if (exitCode == ExitCode.NOTHING_FOUND) {
      plan.err().println("nothing found");
    }
    if (!omission.isEmpty()) {
      plan.err().println("Error: " + omission);
      return exitCode == ExitCode.OK ? ExitCode.INCOMPLETE : exitCode;
    }
    return exitCode;
  }

  private void printMergeSummary(QueryTotals.Counts counts, long conflicts) {
    plan.err()
        .println(
            "merged: "
                + Plural.of(counts.bindings(), "binding")
                + ", "
                + Plural.of(counts.leases(), "lease")
                + "; the servers report different clients for "
                + Plural.of(conflicts, "lease"));
  }

  /** The merge is complete if each server answered all queries whose link and type it knows. */
  private ExitCode exitCode(boolean isFound) {
    if (totals.stream().allMatch(QueryTotals::allAnsweredOrUnknown)) {
      BitSet unknownToAll = totals.get(0).unknownQueries();
      totals.forEach(serverTotals -> unknownToAll.and(serverTotals.unknownQueries()));
      if (!unknownToAll.isEmpty()) {
        return ExitCode.REFUSED;
      }
      return isFound ? ExitCode.OK : ExitCode.NOTHING_FOUND;
    }
    return isFound ? ExitCode.INCOMPLETE : failureExitCode();
  }

  /** Returns the servers' exit code if all failed in the same way, otherwise INCOMPLETE. */
  private ExitCode failureExitCode() {
    ExitCode first = totals.get(0).exitCode();
    return totals.stream()
            .allMatch(
                serverTotals -> !serverTotals.allAnswered() && serverTotals.exitCode() == first)
        ? first
        : ExitCode.INCOMPLETE;
  }

  private ExitCode compare(List<CollectedLeases> answers) throws IOException {
    // a partial answer would show false differences
    if (!totals.stream().allMatch(QueryTotals::allAnswered)) {
      plan.err()
          .println("Error: cannot compare the servers, because an answer is missing or incomplete");
      return failureExitCode();
    }
    long startNanos = System.nanoTime();
    try (LeaseGroups groups = LeaseGroups.of(answers);
        DifferenceWriter writer =
            new DifferenceWriter(
                plan.out(),
                plan.output().format(),
                plan.output().count(),
                plan.invocation().columns(),
                plan.servers())) {
      for (var group = groups.next(); !group.isEmpty(); group = groups.next()) {
        writer.addResult(LeaseDifference.of(group, plan.slack()));
      }
      plan.err()
          .printf(
              Locale.ROOT,
              "%s, %.3f s%n",
              writer.summary(),
              (System.nanoTime() - startNanos) / 1e9);
      if (writer.comparedCount() == 0) {
        plan.err().println("nothing found");
        return ExitCode.NOTHING_FOUND;
      }
      return writer.differenceCount() == 0 ? ExitCode.OK : ExitCode.ERROR;
    }
  }
}

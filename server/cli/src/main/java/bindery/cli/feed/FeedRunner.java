package bindery.cli.feed;

import bindery.apiclient.ApiException;
import bindery.apiclient.ServerList;
import bindery.base.Scheduler;
import bindery.cli.api.ApiArguments;
import bindery.cli.api.ApiErrors;
import bindery.command.CommandException;
import bindery.command.ExitCode;
import bindery.feeder.EntryCounter;
import bindery.feeder.FeedEntry;
import bindery.feeder.FeedEntry.Ignored;
import bindery.feeder.FeedEntry.Malformed;
import bindery.feeder.FeedEntryWriter;
import bindery.feeder.FeedEntryWriter.EntryLocation;
import bindery.feeder.FeedInput;
import bindery.feeder.FeedOptions;
import bindery.feeder.FeedStream;
import bindery.feeder.FeederId;
import bindery.feeder.ItemTracker;
import bindery.feeder.ProgressEstimate;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** Feeds one input, waits for all acknowledgements and prints a summary. Not thread-safe. */
final class FeedRunner {
  private final FeedInput input;
  private final FeederId feeder;
  private final ApiArguments api;
  private final PrintWriter err;
  private final boolean terminal;
  private final boolean isSync;
  private SyncPhase syncPhase = SyncPhase.OPEN;
  private String sweepSummary = "Resync finished.";
  private final RejectedLines rejected = new RejectedLines();
  private final EntryCounter tally = new EntryCounter(rejected, rejected::warn);
  private final ItemTracker items = new ItemTracker(Scheduler.system());
  private final long startNanos = System.nanoTime();

  private enum SyncPhase {
    /** The end of the sync is not yet acknowledged. */
    OPEN,
    /** Ended as complete, so a sweep follows. */
    COMPLETE,
    /** Ended as incomplete, so nothing is swept. */
    INCOMPLETE,
    /** Ended as incomplete, because a running feeder will undo the import. */
    BESIDE_FEEDER
  }

  /**
   * Creates a runner.
   *
   * @param isSync whether to remove the source's leases that are missing from the input
   */
  FeedRunner(
      FeedInput input,
      FeederId feeder,
      ApiArguments api,
      PrintWriter err,
      boolean terminal,
      boolean isSync) {
    this.input = input;
    this.feeder = feeder;
    this.api = api;
    this.err = err;
    this.terminal = terminal;
    this.isSync = isSync;
  }

  /**
   * Feeds the whole input, then prints the result to standard error.
   *
   * @return OK or REJECTS
   * @throws CommandException if the feed fails; the summary is still printed
   * @throws IOException if reading fails; the entries read so far are still fed
   */
  ExitCode run() throws CommandException, IOException, InterruptedException {
    FeedOptions options = FeedOptions.DEFAULT.withGiveUpAfter(api.timeout());
    try (ServerList servers = api.servers()) {
      try (FeedStream stream =
          FeedStream.open(
              servers, isSync ? feeder.asImport() : feeder, options, items.newListener())) {
        items.attach(stream);
        feed(stream);
      }
      if (syncPhase == SyncPhase.COMPLETE) {
        sweepSummary = new SweepSummary(servers, feeder).await(items.revision());
      }
    } catch (ApiException e) {
      throw toCommandException(e);
    } finally {
      printSummary();
    }
    return tally.counts().failures() == 0 ? ExitCode.OK : ExitCode.REJECTS;
  }

  /** Returns true if lines were skipped because of an invalid client DUID. */
  boolean hasSkipped() {
    return tally.counts().skipped() > 0;
  }

  private void feed(FeedStream stream) throws ApiException, IOException, InterruptedException {
    try (FeedProgress progress = new FeedProgress(err, terminal, input, tally, System.nanoTime())) {
      progress.start(ProgressEstimate.LOG_INTERVAL);
      FeedEntryWriter feed = new FeedEntryWriter(items, tally);
      if (isSync) {
        feed.beginSync(input::shareRead);
      }
      try {
        for (FeedEntry entry = input.next(); entry != null; entry = input.next()) {
          put(feed, entry);
        }
      } catch (IOException e) {
        finish(stream, feed, false); // feed what was read before the error
        throw e;
      }
      finish(stream, feed, true);
    }
  }

  /** Waits for the acknowledgements, then ends the sync. Only a complete sync starts a sweep. */
  private void finish(FeedStream stream, FeedEntryWriter feed, boolean isFullyRead)
      throws ApiException, InterruptedException {
    do {
      stream.throwIfFailed();
      items.sendFollowUps();
      stream.flush();
    } while (!items.isIdle());
    if (isSync) {
      boolean isComplete = isFullyRead && tally.isClean();
      boolean isBesideFeeder = stream.opened().getRemovesNothing();
      feed.endSync(isComplete && !isBesideFeeder);
      stream.flush();
      if (isBesideFeeder) {
        syncPhase = SyncPhase.BESIDE_FEEDER;
      } else {
        syncPhase = isComplete && tally.isClean() ? SyncPhase.COMPLETE : SyncPhase.INCOMPLETE;
      }
    }
  }

  private void put(FeedEntryWriter feed, FeedEntry entry)
      throws ApiException, InterruptedException {
    if (entry instanceof Ignored omitted && omitted.kind().equals(Ignored.UNFINISHED)) {
      rejected.add(
          omitted.lines(),
          omitted.lines()
              + ": incomplete entry at the end of the file, ignored"); // at most one per file
    } else if (entry instanceof Ignored omitted && omitted.kind().equals(Ignored.EMPTY)) {
      rejected.add(
          omitted.lines(),
          omitted.lines().name()
              + ": the file is empty (expected the header that the DHCPv6 server writes at"
              + " startup)");
    }
    Malformed error = feed.put(entry, EntryLocation.NONE);
    if (error != null) {
      rejected.rejected(error.lines(), error.lease(), error.reason());
    }
  }

  private CommandException toCommandException(ApiException e) {
    String hint =
        switch (e.kind()) {
          case FENCED ->
              " (another feeder is running as source "
                  + feeder.source()
                  + ", feeder "
                  + feeder.feeder()
                  + ", or this host's clock is behind; use a different --feeder)";
          case UNREACHABLE, UNKNOWN_OUTCOME, RESTORED ->
              tally.counts().read() == 0
                  ? ""
                  : " (unacknowledged updates may or may not be stored; it is safe to run the feed"
                      + " again)";
          case REFUSED, NOT_FOUND, OTHER -> "";
        };
    return new CommandException(ApiErrors.of(e).exitCode(), e.getMessage() + hint, e);
  }

  private void printSummary() {
    EntryCounter.Counts counts = tally.counts();
    rejected.lines().forEach(err::println);
    double seconds = (System.nanoTime() - startNanos) / 1e9;
    StringBuilder text = new StringBuilder();
    text.append("read ").append(counts.read()).append(" lines");
    text.append(", accepted ").append(counts.accepted());
    text.append(", already known ").append(counts.stale());
    text.append(", rejected ").append(counts.failures());
    Map<String, Long> omitted = new TreeMap<>(counts.ignored());
    omitted.forEach((kind, count) -> text.append(", left out ").append(kind + " " + count));
    append(text, "skipped", counts.skipped());
    append(text, "with warnings", counts.warned());
    append(text, "applied before a resend", counts.seenBefore());
    append(text, "not acknowledged", counts.waiting());
    double rate = counts.read() / Math.max(seconds, 1e-3);
    text.append(String.format(Locale.ROOT, "; %.1f s, %.0f lines/s", seconds, rate));
    err.println(text);
    if (isSync) {
      err.println(
          switch (syncPhase) {
            case COMPLETE -> sweepSummary;
            case BESIDE_FEEDER ->
                "the import removed no leases, because the source has a running feeder, whose next"
                    + " resync undoes the import; to replace the source's leases, stop that feeder"
                    + " and import again";
            case INCOMPLETE ->
                "the resync removed no leases, because some lines could not be fed; fix the input"
                    + " and run the feed again";
            case OPEN ->
                "the cluster did not acknowledge the end of the resync, so leases missing from the"
                    + " input may not have been removed; run the feed again";
          });
    }
    err.flush();
  }

  private static void append(StringBuilder text, String name, long count) {
    if (count > 0) {
      text.append(", ").append(name).append(' ').append(count);
    }
  }
}

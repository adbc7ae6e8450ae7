package bindery.cli;

import bindery.api.ApiException;
import bindery.api.ServerList;
import bindery.feeder.AckListener;
import bindery.feeder.EntryFeed;
import bindery.feeder.FeedEntry;
import bindery.feeder.FeedEntry.Fault;
import bindery.feeder.FeedEntry.LeftOut;
import bindery.feeder.FeedInput;
import bindery.feeder.FeedOptions;
import bindery.feeder.FeedStream;
import bindery.feeder.FeedTally;
import bindery.feeder.FeedTally.Place;
import bindery.feeder.FeederId;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** One feeding of an input from its first line to its last acknowledgement. One thread. */
final class FeedRun {
  private final FeedInput input;
  private final FeederId feeder;
  private final ApiArguments api;
  private final PrintWriter err;
  private final boolean terminal;
  private final boolean isSync;
  private Sync sync = Sync.OPEN;
  private String news = SweepNews.UNKNOWN;
  private volatile long revision; // of what was acknowledged last
  private final RefusedLines refused = new RefusedLines();
  private final FeedTally tally = new FeedTally(System::nanoTime, refused, refused::warn);
  private final long startNanos = System.nanoTime();

  /** How a sync stands. */
  private enum Sync {
    /** Its end is not acknowledged. */
    OPEN,
    /** Ended as one that told everything. */
    SWEEPS,
    /** Ended as incomplete. */
    SWEEPS_NOTHING
  }

  /**
   * A feeding that has not begun.
   *
   * @param isSync whether what the input does not name is let go of at its end
   */
  FeedRun(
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
   * Feeds all of the input, then tells on standard error what became of it.
   *
   * @return OK or REJECTS
   * @throws CommandException if the feeding broke off; what was acknowledged until then is told
   * @throws IOException if the input cannot be read on; what was read until then is fed
   */
  ExitCode run() throws CommandException, IOException, InterruptedException {
    FeedOptions options = FeedOptions.DEFAULT.withGiveUpAfter(api.timeout());
    try (ServerList servers = api.servers()) {
      AckListener told = tally.begin();
      AckListener noting =
          items -> {
            revision = items.revision();
            told.committed(items);
          };
      try (FeedStream stream = FeedStream.open(servers, feeder, options, noting)) {
        feed(stream);
      }
      if (sync == Sync.SWEEPS) {
        news = new SweepNews(servers, feeder.source()).since(revision);
      }
    } catch (ApiException e) {
      throw failure(e);
    } finally {
      tell();
    }
    return tally.counts().faults() == 0 ? ExitCode.OK : ExitCode.REJECTS;
  }

  /** Returns whether the run skipped lines because of their client. */
  boolean hasSkipped() {
    return tally.counts().skipped() > 0;
  }

  private void feed(FeedStream stream) throws ApiException, IOException, InterruptedException {
    try (FeedProgress progress = new FeedProgress(err, terminal, input, tally)) {
      progress.start();
      EntryFeed feed = new EntryFeed(stream, tally);
      if (isSync) {
        feed.beginSync();
      }
      try {
        FeedEntry entry = input.next();
        while (entry != null) {
          put(feed, entry);
          entry = input.next();
        }
      } catch (IOException e) {
        finish(stream, feed, false); // what was read before the input broke off
        throw e;
      }
      finish(stream, feed, true);
    }
  }

  /** Waits for the acknowledgements, then ends the sync: only one that told everything sweeps. */
  private void finish(FeedStream stream, EntryFeed feed, boolean isWhole)
      throws ApiException, InterruptedException {
    do {
      stream.finish();
    } while (feed.putLost());
    if (isSync) {
      boolean isComplete = isWhole && tally.isClean();
      feed.endSync(isComplete);
      stream.finish();
      sync = isComplete && tally.isClean() ? Sync.SWEEPS : Sync.SWEEPS_NOTHING;
    }
  }

  private void put(EntryFeed feed, FeedEntry entry) throws ApiException, InterruptedException {
    if (entry instanceof LeftOut leftOut && leftOut.kind().equals(LeftOut.UNFINISHED)) {
      refused.add(leftOut.lines() + ": not finished, left out"); // one a file at most
    } else if (entry instanceof LeftOut leftOut && leftOut.kind().equals(LeftOut.EMPTY)) {
      refused.add(
          leftOut.lines().name()
              + ": empty (expected the header that the server writes when it starts)");
    }
    Fault fault = feed.put(entry, Place.NONE);
    if (fault != null) {
      refused.add(fault.lines() + ": " + fault.reason());
    }
  }

  private CommandException failure(ApiException e) {
    String advice =
        switch (e.kind()) {
          case FENCED ->
              " (another import runs under source "
                  + feeder.source()
                  + ", feeder "
                  + feeder.feeder()
                  + ", or this clock is behind: name another --feeder)";
          case UNREACHABLE, UNKNOWN_OUTCOME, RESTORED ->
              tally.counts().read() == 0
                  ? ""
                  : " (what is not acknowledged may or may not be held; to feed it all again is"
                      + " safe)";
          case REFUSED, NOT_FOUND, FAULT -> "";
        };
    return new CommandException(ApiErrors.of(e).exitCode(), e.getMessage() + advice, e);
  }

  private void tell() {
    FeedTally.Counts counts = tally.counts();
    refused.lines().forEach(err::println);
    double seconds = (System.nanoTime() - startNanos) / 1e9;
    StringBuilder text = new StringBuilder();
    text.append("read ").append(counts.read()).append(" lines");
    text.append(", accepted ").append(counts.accepted());
    text.append(", already known ").append(counts.stale());
    text.append(", rejected ").append(counts.faults());
    Map<String, Long> further = new TreeMap<>(counts.leftOut());
    further.forEach((kind, count) -> text.append(", left out ").append(kind + " " + count));
    append(text, "skipped", counts.skipped());
    append(text, "with warnings", counts.warned());
    append(text, "applied before a resend", counts.seenBefore());
    append(text, "not acknowledged", counts.waiting());
    double rate = counts.read() / Math.max(seconds, 1e-3);
    text.append(String.format(Locale.ROOT, "; %.1f s, %.0f lines/s", seconds, rate));
    err.println(text);
    if (isSync) {
      err.println(
          switch (sync) {
            case SWEEPS -> news;
            case SWEEPS_NOTHING ->
                "nothing is let go of, since not every line could be fed: mend the input and feed"
                    + " it again";
            case OPEN ->
                "the end of the resync is not acknowledged: feed it again, until then nothing may"
                    + " be let go of";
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

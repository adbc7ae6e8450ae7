package bindery.cli.feed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.feeder.EntryCounter;
import bindery.feeder.FeedEntry;
import bindery.feeder.FeedEntry.LineRange;
import bindery.feeder.FeedInput;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class FeedProgressTest {
  /** An input of which 500 bytes have been read. */
  private record PartlyReadInput(long bytesTotal) implements FeedInput {
    @Override
    public @Nullable FeedEntry next() {
      return null;
    }

    @Override
    public long bytesRead() {
      return 500;
    }

    @Override
    public void close() {
      // nothing is open
    }
  }

  private static EntryCounter tally() {
    return new EntryCounter(new RejectedLines(), (lines, message) -> {});
  }

  @Test
  void progress_onTerminal_isDrawnAndErased() {
    StringWriter err = new StringWriter();
    EntryCounter tally = tally();
    tally.recordMalformed(LineRange.of("f", 1));
    try (FeedProgress progress =
        new FeedProgress(
            new PrintWriter(err), true, new PartlyReadInput(1_000), tally, System.nanoTime())) {
      progress.start(Duration.ofDays(1));
      await()
          .atMost(Duration.ofSeconds(60))
          .until(() -> err.toString().contains("[##########          ] 1 lines, "));
    }

    assertThat(err.toString()).containsPattern("/s, 50%, [0-9ms ]+ left").endsWith("\r\033[K");
  }

  @Test
  void progress_withoutTerminal_isNotDrawn() {
    StringWriter err = new StringWriter();
    try (FeedProgress progress =
        new FeedProgress(new PrintWriter(err), false, new PartlyReadInput(1_000), tally(), 0)) {
      progress.start(Duration.ofDays(1));
    }

    assertThat(err.toString()).isEmpty();
  }

  @Test
  void progress_longWithoutTerminal_isPrintedAsPlainLines() {
    StringWriter err = new StringWriter();
    EntryCounter tally = tally();
    tally.recordMalformed(LineRange.of("f", 1));
    try (FeedProgress progress =
        new FeedProgress(
            new PrintWriter(err), false, new PartlyReadInput(1_000), tally, System.nanoTime())) {
      progress.start(Duration.ofMillis(10));
      await().atMost(Duration.ofSeconds(60)).until(() -> err.toString().contains("\n"));
    }

    assertThat(err.toString()).matches("(progress: 1 lines, [0-9,]+/s, 50%.*\n)+");
  }

  @Test
  void format_inputOfUnknownSize_hasNoBar() {
    EntryCounter tally = tally();
    tally.recordMalformed(LineRange.of("-", 1));
    try (FeedProgress progress =
        new FeedProgress(
            new PrintWriter(new StringWriter()), true, new PartlyReadInput(0), tally, 0)) {
      assertThat(progress.format(tally.counts(), 500_000_000L)).isEqualTo("1 lines, 2/s");
    }
  }
}

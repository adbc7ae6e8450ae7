package bindery.store.apply;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.GeneratedCases;
import bindery.model.Bytes;
import bindery.store.BindingStore;
import bindery.store.StoreView;
import bindery.store.apply.lease.LinkCompleteness;
import bindery.store.tool.StoreVerifier;
import com.google.protobuf.TextFormat;
import java.nio.file.Path;
import java.util.stream.LongStream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks after each entry of a {@link RandomLog} what must hold whichever updates win.
 *
 * <p>{@code -Drandom.logs} sets the number of logs, and {@code -Dproperty.seed} the first seed. A
 * failure prints its log.
 *
 * <p>The properties are that the store verifies, each source's row keeps its invariants, all query
 * types agree, accepted leases stay, a guest takes no other client's lease, a link that does not
 * wait has all its leases, and no lifetime exceeds its grant. The history of each lease in turn
 * does not contradict itself. A replay of every fourth log gives the same results and hash.
 */
final class ApplyPropertiesTest {
  static LongStream seeds() {
    long first = Long.getLong("property.seed", 1);
    return LongStream.range(
        first, first + Integer.getInteger("random.logs", GeneratedCases.count(200)));
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void randomLog_keepsEveryProperty(long seed, @TempDir Path directory) {
    RandomLog log = new RandomLog(seed);
    AcceptedLeases accepted = new AcceptedLeases();
    LinkCompleteness links = new LinkCompleteness();
    SourceInvariants sources = new SourceInvariants();
    Bytes hash = Bytes.EMPTY;
    Path checkpoint = directory.resolve("checkpoint");
    // A second store costs as much as all other checks, so every fourth log is replayed.
    int checkpointIndex = seed % 4 == 0 ? Math.floorMod(seed / 4, RandomLog.LENGTH) : -1;
    try {
      try (BindingStore store = log.open(directory.resolve("store"))) {
        for (int index = 0; index < RandomLog.LENGTH; index++) {
          RandomLog.Entry entry = log.applyNext(store);
          try (StoreView view = store.view()) {
            StoreVerifier.Report report = StoreVerifier.verify(view);
            assertThat(report.errors()).as("the verifier's findings").isEmpty();
            hash = report.contentHash();
            sources.check(view.sources());
            checkReads(entry, view, accepted, log);
            // With the small size limits, a lease does not move if its new binding is full.
            if (!log.splitsEntries()) {
              links.check(view);
            }
          }
          if (index == checkpointIndex) {
            store.checkpoint(checkpoint);
          }
        }
      }
      if (checkpointIndex >= 0) {
        checkReplay(log, checkpoint, hash);
      }
    } catch (AssertionError | RuntimeException e) {
      for (RandomLog.Entry entry : log.entries()) {
        System.out.println(
            TextFormat.shortDebugString(entry.sent())
                + "\n  => "
                + TextFormat.shortDebugString(entry.result()));
      }
      throw new AssertionError(
          " entry %d: %s%nRepeat with -Dproperty.seed=%d -Drandom.logs=1"
              .formatted(log.entries().size() - 1, e, seed),
          e);
    }
  }

  /** Checks the answers and the history. */
  private static void checkReads(
      RandomLog.Entry entry, StoreView view, AcceptedLeases accepted, RandomLog log) {

    AnswerProperties answers = new AnswerProperties(view);
    answers.checkQueriesAgree();
    // With the small size limits, a lease stays on a deleted link if its new binding is full.
    if (!log.splitsEntries()) {
      answers.checkLinksExist();
    }
    accepted.record(entry);
    accepted.checkAnswered(answers.leases(), entry.command(), view);
    answers.leases().forEach(accepted::checkLifetimes);
    HistoryProperties.check(view);
  }

  private static void checkReplay(RandomLog log, Path checkpoint, Bytes hash) {
    try (BindingStore store = log.open(checkpoint)) {
      for (int index = (int) store.applied().index() + 1; index < RandomLog.LENGTH; index++) {
        RandomLog.Entry entry = log.entries().get(index);
        assertThat(store.apply(1, index, entry.command()))
            .as("the replayed result")
            .isEqualTo(entry.result());
      }
      try (StoreView view = store.view()) {
        assertThat(StoreVerifier.verify(view).contentHash())
            .as("the hash after the replay")
            .isEqualTo(hash);
      }
    }
  }
}

package bindery.store.apply;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.base.DurableFiles;
import bindery.store.BindingStore;
import bindery.store.StoreView;
import bindery.store.tool.StoreVerifier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tag;
import net.jqwik.api.Tuple;

/**
 * Tests that the same log gives the same results and content across flushes, restarts, checkpoint
 * installs and rollbacks.
 */
@Tag("slow")
final class ApplyReplayTest {
  /** The disruption before an entry. */
  enum Event {
    NOTHING,
    FLUSH,
    /** Closes and opens the store, as in a restart. */
    REOPEN,
    /** Installs a checkpoint, as on a lagging follower. */
    INSTALL,
    /** Saves a checkpoint for a later rollback. */
    CHECKPOINT,
    /** Reverts to the last checkpoint and replays the entries after it. */
    FALL_BACK
  }

  @Provide
  Arbitrary<List<Event>> events() {
    return Arbitraries.frequency(
            Tuple.of(40, Event.NOTHING),
            Tuple.of(2, Event.FLUSH),
            Tuple.of(1, Event.REOPEN),
            Tuple.of(1, Event.INSTALL),
            Tuple.of(1, Event.CHECKPOINT),
            Tuple.of(1, Event.FALL_BACK))
        .list()
        .ofSize(150);
  }

  @Property(tries = 12, edgeCases = EdgeCasesMode.NONE)
  void apply_sameLogInTwoStores_givesSameResultsAndContent(
      @ForAll long seed, @ForAll("events") List<Event> events) throws IOException {
    RandomLog log = new RandomLog(seed);
    Path directory = Files.createTempDirectory("bindery-replay");
    try (BindingStore reference = log.open(directory.resolve("calm"))) {
      for (int index = 0; index < events.size(); index++) {
        log.applyNext(reference);
      }
      try (DisruptedStore disrupted = new DisruptedStore(log, directory);
          StoreView one = reference.view();
          StoreView other = disrupted.apply(events)) {
        StoreVerifier.Report report = StoreVerifier.verify(other);
        assertThat(report.errors()).isEmpty();
        assertThat(report).isEqualTo(StoreVerifier.verify(one));
        assertThat(other.clusterTimeMillis()).isEqualTo(one.clusterTimeMillis());
      }
    } finally {
      DurableFiles.delete(directory);
    }
  }

  /** Wraps the store that is disrupted. */
  private static final class DisruptedStore implements AutoCloseable {
    private final RandomLog log;
    private final Path directory;
    private BindingStore store;
    private Path storePath;
    private Path lastCheckpoint;

    DisruptedStore(RandomLog log, Path directory) {
      this.log = log;
      this.directory = directory;
      storePath = directory.resolve("shaken");
      lastCheckpoint = directory.resolve("nothing-yet");
      store = log.open(storePath);
    }

    StoreView apply(List<Event> events) {
      for (int index = 0; index < events.size(); index++) {
        disrupt(events.get(index), index);
        for (int at = (int) store.applied().index() + 1; at <= index; at++) {
          assertThat(store.apply(1, at, log.entries().get(at).command()).toByteString())
              .as("the result of entry %d", at)
              .isEqualTo(log.entries().get(at).result().toByteString());
        }
      }
      return store.view();
    }

    private void disrupt(Event event, int index) {
      switch (event) {
        case NOTHING -> {}
        case FLUSH -> store.flush();
        case REOPEN -> reopen(storePath);
        case INSTALL -> {
          Path checkpoint = directory.resolve("installed-" + index);
          store.checkpoint(checkpoint);
          store.install(checkpoint);
        }
        case CHECKPOINT -> {
          lastCheckpoint = directory.resolve("copy-" + index);
          store.checkpoint(lastCheckpoint);
        }
        case FALL_BACK -> {
          reopen(lastCheckpoint);
          lastCheckpoint = directory.resolve("nothing-since-" + index);
        }
      }
    }

    private void reopen(Path from) {
      store.close();
      storePath = from;
      store = log.open(storePath);
    }

    @Override
    public void close() {
      store.close();
    }
  }
}

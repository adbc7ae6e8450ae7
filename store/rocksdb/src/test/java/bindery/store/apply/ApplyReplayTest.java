package bindery.store.apply;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.Command;
import bindery.log.v1.Result;
import bindery.store.BindingStore;
import bindery.store.StoreView;
import bindery.store.tool.StoreVerifier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tuple;

/**
 * Tests that the same log gives the same results and content across flushes, restarts, checkpoint
 * installs and rollbacks.
 */
public class ApplyReplayTest {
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
  Arbitrary<List<LogEntryArbitraries.Action>> histories() {
    return LogEntryArbitraries.actions().list().ofMinSize(20).ofMaxSize(150);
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

  /** Converts a history to log entries. */
  public static List<Command> log(List<LogEntryArbitraries.Action> history) {
    ApplyModelMachine machine = new ApplyModelMachine(ApplyModelTest.LIMITS);
    List<LogEntryArbitraries.Action> all = new ArrayList<>();
    all.add(before -> LogEntryArbitraries.barrier()); // so that no session has the number 0
    all.add(before -> ApplyModelMachine.settings());
    LogEntryArbitraries.FEEDERS.forEach(feeder -> all.add(new LogEntryArbitraries.Open(feeder, 1)));
    all.addAll(history);
    List<Command> log = new ArrayList<>();
    for (LogEntryArbitraries.Action action : all) {
      long seconds = ApplyFixture.START + ApplyFixture.NOW + log.size() / 2;
      Command command =
          action.entry(machine).setLevel(1).setProposedAtMillis(seconds * 1_000).build();
      machine.apply(log.size(), command);
      log.add(command);
    }
    return log;
  }

  @Property(tries = 12, edgeCases = EdgeCasesMode.NONE)
  void apply_sameLogInTwoStores_givesSameResultsAndContent(
      @ForAll("histories") List<LogEntryArbitraries.Action> history,
      @ForAll("events") List<Event> events)
      throws IOException {
    List<Command> log = log(history);
    Path directory = Files.createTempDirectory("bindery-replay");
    try (BindingStore reference =
        BindingStore.open(directory.resolve("calm"), ApplyFixture.SMALL, ApplyModelTest.APPLIER)) {
      List<Result> expected = new ArrayList<>();
      for (int index = 0; index < log.size(); index++) {
        expected.add(reference.apply(1, index, log.get(index)));
      }
      try (DisruptedStore disrupted = new DisruptedStore(directory);
          StoreView one = reference.view();
          StoreView other = disrupted.apply(log, events, expected)) {
        StoreVerifier.Report report = StoreVerifier.verify(other);
        assertThat(report.errors()).isEmpty();
        assertThat(report).isEqualTo(StoreVerifier.verify(one));
        assertThat(other.clusterTimeMillis()).isEqualTo(one.clusterTimeMillis());
      }
    } finally {
      delete(directory);
    }
  }

  /** Wraps the store that is disrupted. */
  private static final class DisruptedStore implements AutoCloseable {
    private final Path directory;
    private BindingStore store;
    private Path storePath;
    private Path lastCheckpoint;

    DisruptedStore(Path directory) {
      this.directory = directory;
      storePath = directory.resolve("shaken");
      lastCheckpoint = directory.resolve("nothing-yet");
      store = BindingStore.open(storePath, ApplyFixture.SMALL, ApplyModelTest.APPLIER);
    }

    StoreView apply(List<Command> log, List<Event> events, List<Result> expected) {
      for (int index = 0; index < log.size(); index++) {
        disrupt(events.get(index % events.size()), index);
        for (int at = (int) store.applied().index() + 1; at <= index; at++) {
          assertThat(store.apply(1, at, log.get(at)).toByteString())
              .as("the result of entry %d", at)
              .isEqualTo(expected.get(at).toByteString());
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
      store = BindingStore.open(storePath, ApplyFixture.SMALL, ApplyModelTest.APPLIER);
    }

    @Override
    public void close() {
      store.close();
    }
  }

  private static void delete(Path directory) throws IOException {
    try (Stream<Path> all = Files.walk(directory)) {
      for (Path file : all.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }
}

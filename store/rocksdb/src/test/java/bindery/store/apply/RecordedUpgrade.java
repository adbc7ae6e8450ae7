package bindery.store.apply;

import bindery.base.DurableFiles;
import bindery.log.v1.Command;
import bindery.log.v1.Job;
import bindery.store.BindingStore;
import bindery.store.StoreView;
import bindery.store.apply.job.JobLimits;
import bindery.store.source.SweepHolds;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.zip.GZIPOutputStream;

/**
 * Holds a {@link RandomLog} that began below level 11, and what version 1.0.0 made of it.
 *
 * <p>{@link #main} makes a recording. Run it only with the classes of 1.0.0, as the README beside
 * the recordings describes.
 *
 * @param flushed the store before the first entry of the tail
 * @param tail the entries that a crash would have left only in the log
 * @param finalized the store after the tail, {@code upgrade finalize} and all background jobs
 */
public record RecordedUpgrade(
    int seed, RecordedRows flushed, List<Command> tail, RecordedRows finalized) {
  public static final JobLimits JOB_LIMITS = RandomLog.JOB_LIMITS;

  private static final String FILE = "released-upgrades-1.0.0.gz";
  private static final String SUMMARY_COLUMN = "summary";
  private static final int FINAL_LEVEL = 11;
  private static final int STEPS_MAX = 1_000;

  /** Returns the first upgrades of the recording. Fails if it has fewer. */
  public static List<RecordedUpgrade> read(int count) throws IOException {
    MessageColumns.Reader columns = MessageColumns.Reader.of(FILE);
    List<RecordedUpgrade> upgrades = new ArrayList<>();
    while (upgrades.size() < count) {
      ByteBuffer summary = columns.next(SUMMARY_COLUMN).asReadOnlyByteBuffer();
      int seed = summary.getInt();
      RecordedRows flushed = RecordedRows.read(columns);
      List<Command> tail = new ArrayList<>();
      for (int left = summary.getInt(); left > 0; left--) {
        tail.add(Command.parseFrom(columns.nextMessage(Command.getDescriptor())));
      }
      upgrades.add(new RecordedUpgrade(seed, flushed, tail, RecordedRows.read(columns)));
    }
    return upgrades;
  }

  private void writeTo(MessageColumns.Writer columns) throws IOException {
    ByteBuffer summary = ByteBuffer.allocate(2 * Integer.BYTES).putInt(seed).putInt(tail.size());
    columns.add(SUMMARY_COLUMN, ByteString.copyFrom(summary.array()));
    flushed.writeTo(columns);
    for (Command command : tail) {
      columns.addMessage(Command.getDescriptor(), command.toByteString());
    }
    finalized.writeTo(columns);
  }

  /** Returns the log index of the tail's first entry. */
  public long firstIndex() {
    return RandomLog.LENGTH - (long) tail.size();
  }

  @Override
  public String toString() {
    return "seed " + seed;
  }

  /** Records upgrades. The arguments are the file, the first seed and the number of logs. */
  public static void main(String[] arguments) throws IOException {
    MessageColumns.Writer columns = new MessageColumns.Writer();
    int seed = Integer.parseInt(arguments[1]);
    for (int left = Integer.parseInt(arguments[2]); left > 0; seed++) {
      Optional<RecordedUpgrade> upgrade = generate(seed);
      if (upgrade.isPresent()) {
        upgrade.get().writeTo(columns);
        left--;
      }
    }
    try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(Path.of(arguments[0])))) {
      columns.toBytes().writeTo(out);
    }
  }

  // Most logs have a long tail. Some were never flushed, and some were flushed at their end.
  private static Optional<RecordedUpgrade> generate(int seed) throws IOException {
    int flushedEntries = List.of(0, 20, 20, 20, 40, RandomLog.LENGTH).get(seed % 6);
    RandomLog log = new RandomLog(seed);
    Path directory = Files.createTempDirectory("bindery-recording");
    try (BindingStore store = open(directory)) {
      RecordedRows flushed = RecordedRows.of(store);
      List<Command> commands = new ArrayList<>();
      while (commands.size() < RandomLog.LENGTH) {
        commands.add(log.applyNext(store).command());
        if (commands.size() <= Math.max(1, flushedEntries) && level(store) == FINAL_LEVEL) {
          return Optional.empty();
        }
        if (commands.size() == flushedEntries) {
          flushed = RecordedRows.of(store);
        }
      }
      while (level(store) < FINAL_LEVEL) {
        apply(store, ApplyFixture.level(level(store) + 1));
      }
      finishJobs(store);
      List<Command> tail = commands.subList(flushedEntries, commands.size());
      return Optional.of(new RecordedUpgrade(seed, flushed, tail, RecordedRows.of(store)));
    } finally {
      DurableFiles.delete(directory);
    }
  }

  /** Opens a store with the limits of the recording. */
  public static BindingStore open(Path directory) {
    return RandomLog.open(directory, /* splitsEntries= */ false);
  }

  /** Runs the background jobs as a leader would, except for the checks of holds. */
  public static void finishJobs(BindingStore store) {
    for (int i = 0; i < STEPS_MAX; i++) {
      Optional<Job> job;
      try (StoreView view = store.view()) {
        job = view.jobs().stream().filter(each -> !SweepHolds.isHold(each)).findFirst();
      }
      if (job.isEmpty()) {
        return;
      }
      Command.Builder step = Command.newBuilder();
      step.getStepBuilder().setJob(job.get().getId()).setCursor(job.get().getCursor());
      apply(store, step);
    }
    throw new AssertionError("the jobs do not finish");
  }

  private static void apply(BindingStore store, Command.Builder command) {
    try (StoreView view = store.view()) {
      command.setProposedAtMillis(view.clusterTimeMillis());
    }
    store.apply(1, store.applied().index() + 1, command.build());
  }

  private static int level(BindingStore store) {
    try (StoreView view = store.view()) {
      return view.level();
    }
  }
}

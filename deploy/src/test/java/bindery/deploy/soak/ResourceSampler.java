package bindery.deploy.soak;

import bindery.deploy.testbed.process.RestartableProcess;
import bindery.deploy.testbed.process.SystemCommands;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Samples the memory, threads, open files and disk use of processes, and finds those that grow. A
 * resource is flat if its median in the last quarter of the run exceeds that of the third quarter
 * by at most 5%, plus a small amount for its noise. Not thread-safe.
 */
final class ResourceSampler {
  private static final double GROWTH_MAX = 1.05;
  private static final int QUARTERS = 4;

  // The serial collector removes all dead objects only in every fourth full collection
  // (MarkSweepAlwaysCompactCount). The others can leave some as int arrays, which a histogram
  // counts.
  private static final int HISTOGRAMS = 4;

  private static final Path JCMD = Path.of(System.getProperty("java.home"), "bin", "jcmd");

  private final Duration length;
  private final Map<Series, List<Sample>> samples = new LinkedHashMap<>();

  private enum Resource {
    RESIDENT("resident KiB", 4_096),
    LIVE_HEAP("live heap KiB", 512),
    THREADS("threads", 2),
    OPEN_FILES("open files", 3),
    // The Raft log shrinks by whole segments of 4 MiB, and RocksDB's own log by files of 8 MiB.
    DISK("disk KiB", 4_096),
    TABLE_FILES("table files KiB", 256);

    private final String label;
    private final long noise;

    Resource(String label, long noise) {
      this.label = label;
      this.noise = noise;
    }
  }

  private record Series(String process, Resource resource) {}

  private record Sample(long quarter, long value) {}

  ResourceSampler(Duration length) {
    this.length = length;
  }

  /** Samples a running process. */
  void sampleProcess(Duration elapsed, RestartableProcess process) throws IOException {
    Path proc = Path.of("/proc", String.valueOf(process.pid()));
    String status = Files.readString(proc.resolve("status"));
    add(elapsed, process, Resource.RESIDENT, number("RssAnon:\\s+(\\d+)", status));
    add(elapsed, process, Resource.THREADS, number("Threads:\\s+(\\d+)", status));
    try (Stream<Path> files = Files.list(proc.resolve("fd"))) {
      add(elapsed, process, Resource.OPEN_FILES, files.count());
    }
  }

  /**
   * Samples the objects that survive a full garbage collection. The resident size alone would hide
   * a slow leak in the heap's free space.
   */
  void sampleHeap(Duration elapsed, RestartableProcess process) {
    long bytes = Long.MAX_VALUE;
    for (int i = 0; i < HISTOGRAMS; i++) {
      String histogram =
          SystemCommands.output(
              List.of(JCMD.toString(), String.valueOf(process.pid()), "GC.class_histogram"));
      bytes = Math.min(bytes, number("Total\\s+\\d+\\s+(\\d+)", histogram));
    }
    add(elapsed, process, Resource.LIVE_HEAP, bytes / 1_024);
  }

  /** Samples the directory in which a process keeps its data. */
  void sampleDisk(Duration elapsed, RestartableProcess process, Path directory) {
    add(elapsed, process, Resource.DISK, bytes(directory.toFile(), "") / 1_024);
    add(elapsed, process, Resource.TABLE_FILES, bytes(directory.toFile(), ".sst") / 1_024);
  }

  // Unlike Files.walk, File counts a file that is deleted meanwhile as empty.
  private static long bytes(File file, String suffix) {
    File[] children = file.listFiles();
    if (children == null) {
      return file.getName().endsWith(suffix) ? file.length() : 0;
    }
    return Stream.of(children).mapToLong(child -> bytes(child, suffix)).sum();
  }

  private static long number(String pattern, String text) {
    Matcher matcher = Pattern.compile(pattern).matcher(text);
    if (!matcher.find()) {
      throw new IllegalStateException("expected " + pattern + " in " + text);
    }
    return Long.parseLong(matcher.group(1));
  }

  private void add(Duration elapsed, RestartableProcess process, Resource resource, long value) {
    long quarter = Math.min(QUARTERS - 1, elapsed.multipliedBy(QUARTERS).dividedBy(length));
    samples
        .computeIfAbsent(new Series(process.name(), resource), unused -> new ArrayList<>())
        .add(new Sample(quarter, value));
  }

  /** Returns a line for each resource that has grown, or that lacks the samples to judge it. */
  List<String> growing() {
    return samples.keySet().stream().filter(series -> !isFlat(series)).map(this::format).toList();
  }

  private boolean isFlat(Series series) {
    long third = median(series, QUARTERS - 2);
    long last = median(series, QUARTERS - 1);
    return third >= 0 && last >= 0 && last <= third * GROWTH_MAX + series.resource().noise;
  }

  // Returns -1 without samples.
  private long median(Series series, int quarter) {
    long[] values =
        samples.getOrDefault(series, List.of()).stream()
            .filter(sample -> sample.quarter() == quarter)
            .mapToLong(Sample::value)
            .sorted()
            .toArray();
    return values.length == 0 ? -1 : values[values.length / 2];
  }

  private String format(Series series) {
    var line = new StringBuilder("%-10s%-16s".formatted(series.process(), series.resource().label));
    for (int quarter = 0; quarter < QUARTERS; quarter++) {
      long median = median(series, quarter);
      line.append("%10s".formatted(median < 0 ? "-" : "%,d".formatted(median)));
    }
    return line.toString();
  }

  /** Returns the medians of each quarter, as a table. */
  @Override
  public String toString() {
    return String.join("\n", samples.keySet().stream().map(this::format).sorted().toList());
  }
}

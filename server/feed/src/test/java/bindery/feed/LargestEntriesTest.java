package bindery.feed;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import net.jqwik.api.EdgeCasesMode;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.Tag;

/** Checks that every entry that the feed accepts can be applied within a small node's heap. */
class LargestEntriesTest {
  private static final long TIMEOUT_SECONDS = 300;

  @Property(tries = 3, edgeCases = EdgeCasesMode.NONE, shrinking = ShrinkingMode.OFF)
  @Tag("slow")
  void apply_largestAcceptedEntries_fitIntoAHeapOf256MiB(@ForAll long seed)
      throws IOException, InterruptedException {
    Path directory = Files.createTempDirectory("bindery-largest");
    try {
      Path log = directory.resolve("log");
      Process child =
          new ProcessBuilder(
                  Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                  "-Xmx256m",
                  "-XX:TieredStopAtLevel=1",
                  "-XX:+ExitOnOutOfMemoryError",
                  "-cp",
                  System.getProperty("java.class.path"),
                  LargestEntriesProcess.class.getName(),
                  directory.resolve("store").toString(),
                  String.valueOf(seed))
              .redirectErrorStream(true)
              .redirectOutput(log.toFile())
              .start();
      boolean hasExited = child.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS);
      child.destroyForcibly();
      String output = Files.readString(log);
      assertThat(hasExited).as(output).isTrue();
      assertThat(child.exitValue()).as("seed %s: %s", seed, output).isZero();
      assertThat(output).containsPattern("accepted [1-9][0-9]+ rejected [0-9]+");
    } finally {
      delete(directory);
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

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

/** Nothing that the feed accepts takes more memory to apply than a small node has. */
class LargestEntriesTest {
  private static final long SECONDS_MAX = 300;

  @Property(tries = 3, edgeCases = EdgeCasesMode.NONE, shrinking = ShrinkingMode.OFF)
  void apply_theLargestOfWhatIsAccepted_fitsIntoAHeapOf256MiB(@ForAll long seed)
      throws IOException, InterruptedException {
    Path folder = Files.createTempDirectory("bindery-largest");
    try {
      Path log = folder.resolve("log");
      Process child =
          new ProcessBuilder(
                  Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                  "-Xmx256m",
                  "-XX:TieredStopAtLevel=1",
                  "-XX:+ExitOnOutOfMemoryError",
                  "-cp",
                  System.getProperty("java.class.path"),
                  LargestEntries.class.getName(),
                  folder.resolve("store").toString(),
                  String.valueOf(seed))
              .redirectErrorStream(true)
              .redirectOutput(log.toFile())
              .start();
      boolean isOver = child.waitFor(SECONDS_MAX, TimeUnit.SECONDS);
      child.destroyForcibly();
      String said = Files.readString(log);
      assertThat(isOver).as(said).isTrue();
      assertThat(child.exitValue()).as("seed %s: %s", seed, said).isZero();
      assertThat(said).containsPattern("accepted [1-9][0-9]+ rejected [0-9]+");
    } finally {
      delete(folder);
    }
  }

  private static void delete(Path folder) throws IOException {
    try (Stream<Path> all = Files.walk(folder)) {
      for (Path file : all.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }
}

package bindery.released;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Gives access to the files recorded from one released version. Each subdirectory of the test
 * resource {@code released} is one version.
 */
public record Released(Path directory) {
  private static final Path ROOT = Path.of("src", "test", "resources", "released");

  public static List<Released> all() throws IOException {
    try (Stream<Path> directories = Files.list(ROOT)) {
      List<Released> found =
          directories.filter(Files::isDirectory).sorted().map(Released::new).toList();
      assertThat(found).as(ROOT.toString()).isNotEmpty();
      return found;
    }
  }

  public Path file(String name) {
    return directory.resolve(name);
  }

  /** Extracts one of this version's archives into a directory. */
  public void unpack(String name, Path into) throws IOException, InterruptedException {
    Process tar =
        new ProcessBuilder("tar", "-xzf", file(name).toString(), "-C", into.toString())
            .inheritIO()
            .start();
    assertThat(tar.waitFor()).as(name).isZero();
  }

  @Override
  public String toString() {
    return directory.getFileName().toString();
  }
}

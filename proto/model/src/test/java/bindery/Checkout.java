package bindery;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/** Finds files of the source checkout from the tests of any module. */
public final class Checkout {
  private Checkout() {}

  /** Resolves a path against the top of the checkout. */
  public static Path file(String... names) {
    Path directory = Path.of("").toAbsolutePath();
    while (!Files.exists(directory.resolve("ARCHITECTURE.md"))) {
      directory = directory.resolve("..").toAbsolutePath().normalize();
      if (directory.getNameCount() == 0) {
        throw new IllegalStateException("the tests must run inside the checkout");
      }
    }
    return directory.resolve(String.join("/", names));
  }

  /** Lists the Java files of all modules in one source set, {@code main} or {@code test}. */
  public static List<Path> javaSources(String sourceSet) throws IOException {
    Path top = file();
    try (Stream<Path> poms = Files.find(top, 3, (path, attributes) -> path.endsWith("pom.xml"))) {
      Stream.Builder<Path> found = Stream.builder();
      for (Path pom : poms.toList()) {
        Path sources = pom.resolveSibling("src/" + sourceSet + "/java");
        if (Files.isDirectory(sources)) {
          try (Stream<Path> files = Files.walk(sources)) {
            files.filter(path -> path.toString().endsWith(".java")).forEach(found);
          }
        }
      }
      return found.build().toList();
    }
  }
}

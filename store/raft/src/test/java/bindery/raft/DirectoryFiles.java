package bindery.raft;

import static org.awaitility.Awaitility.await;

import bindery.base.DurableFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Lists and copies the files of a data directory. */
public final class DirectoryFiles {
  private DirectoryFiles() {}

  /** Returns the size and modification time of every file in a directory. */
  public static Map<String, String> contents(Path directory) throws IOException {
    Map<String, String> all = new TreeMap<>();
    try (Stream<Path> walk = Files.walk(directory)) {
      for (Path path : walk.toList()) {
        all.put(
            directory.relativize(path).toString(),
            Files.size(path) + " " + Files.getLastModifiedTime(path));
      }
    }
    return all;
  }

  /** Copies a running node's directory as a crash would leave it. Repeats if a file vanishes. */
  public static void copy(Path from, Path to) {
    await()
        .atMost(TestCluster.TIMEOUT)
        .ignoreExceptionsMatching(
            e -> e instanceof IOException || e instanceof UncheckedIOException)
        .until(
            () -> {
              DurableFiles.delete(to);
              try (Stream<Path> walk = Files.walk(from)) {
                for (Path path : walk.toList()) {
                  Files.copy(path, to.resolve(from.relativize(path).toString()));
                }
              }
              return true;
            });
  }
}

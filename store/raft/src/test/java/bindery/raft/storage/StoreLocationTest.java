package bindery.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class StoreLocationTest {
  @Test
  void findProblem_linkToAnotherFileSystem_namesTheStore(@TempDir Path data) throws Exception {
    // No temporary directory is on the file system of /dev, and the check writes nothing.
    Path store = Files.createSymbolicLink(data.resolve("store"), Path.of("/dev"));
    try {
      assertThat(StoreLocation.findProblem(data).orElseThrow())
          .contains(store.toString(), "another file system", "whole data directory");
    } finally {
      Files.delete(store);
    }
  }

  @Test
  void findProblem_sameFileSystemOrNoStore_isEmpty(@TempDir Path directory) throws Exception {
    Path data = directory.resolve("data");
    assertThat(StoreLocation.findProblem(data)).isEmpty();
    Path store = Files.createDirectories(data.resolve("store"));
    assertThat(StoreLocation.findProblem(data)).isEmpty();
    Files.createSymbolicLink(store, Files.move(store, directory.resolve("moved")));
    assertThat(StoreLocation.findProblem(data)).isEmpty();
    assertThat(directory.resolve("moved")).isEmptyDirectory();
  }
}

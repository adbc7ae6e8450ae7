package bindery.raft.storage;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import bindery.base.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;

/**
 * Manages the empty file {@code init}, which permits a node to create a cluster in its data
 * directory. Without it, a node that has no data waits. A new node and a node whose disk is not
 * mounted both have an empty directory.
 *
 * <p>The file needs no lock, so it can be written while the node waits. The node deletes it when it
 * has applied its first entry.
 */
public final class BootstrapPermit {
  private static final String FILE = "init";

  private BootstrapPermit() {}

  /**
   * Writes the permit durably, and creates the directory if necessary. What root creates gets the
   * owner of its parent directory, because the service runs as that user.
   */
  public static void write(Path dataDirectory) throws IOException {
    create(dataDirectory.toAbsolutePath().resolve(FILE), true);
  }

  private static void create(Path path, boolean isFile) throws IOException {
    if (Files.exists(path)) {
      return;
    }
    Path parent = Objects.requireNonNull(path.getParent());
    create(parent, false);
    if (isFile) {
      Files.createFile(path);
    } else {
      DurableFiles.createDirectories(path);
    }
    if (Files.getAttribute(path, "unix:uid", NOFOLLOW_LINKS).equals(0)) {
      Files.setAttribute(path, "unix:gid", Files.getAttribute(parent, "unix:gid"), NOFOLLOW_LINKS);
      Files.setAttribute(path, "unix:uid", Files.getAttribute(parent, "unix:uid"), NOFOLLOW_LINKS);
    }
    DurableFiles.sync(parent);
  }

  static boolean exists(Path dataDirectory) {
    return Files.exists(dataDirectory.resolve(FILE));
  }

  public static void delete(Path dataDirectory) throws IOException {
    DurableFiles.deleteDurably(dataDirectory.resolve(FILE));
  }
}

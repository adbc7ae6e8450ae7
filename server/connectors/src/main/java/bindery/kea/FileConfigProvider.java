package bindery.kea;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;

/**
 * Reads Kea's configuration from a file such as {@code kea-dhcp6.conf} and the files it includes.
 * The file need not exist yet. Not thread-safe.
 */
public final class FileConfigProvider implements KeaConfigProvider {
  private final Path file;
  private List<Path> included = List.of();

  public FileConfigProvider(Path file) {
    this.file = file;
  }

  @Override
  public String name() {
    return file.toString();
  }

  @Override
  public String changeToken() throws IOException {
    StringBuilder token = new StringBuilder(fileToken(file));
    for (Path includedFile : included) {
      try {
        token.append(' ').append(fileToken(includedFile));
      } catch (NoSuchFileException e) {
        token.append(" none");
      }
    }
    return token.toString();
  }

  private static String fileToken(Path file) throws IOException {
    return Files.readAttributes(file, "unix:lastModifiedTime,size,ino").toString();
  }

  @Override
  public byte[] read() throws IOException, KeaFormatException {
    IncludeExpander includes = new IncludeExpander();
    try {
      return includes.read(file);
    } finally {
      List<Path> files = includes.files();
      included = files.subList(1, files.size());
    }
  }
}

package bindery.kea;

import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads Kea's configuration from a file, or from the running server if the file enables a
 * configuration database with more subnets. Falls back to the file while the server does not return
 * its configuration. Not thread-safe.
 */
public final class FileOrServerConfigProvider implements KeaConfigProvider {
  private static final Logger LOG = LoggerFactory.getLogger(FileOrServerConfigProvider.class);

  private final KeaConfigProvider file;
  private final KeaConfigProvider kea;
  private boolean hasConfigBackend;
  private KeaConfigProvider lastUsed;

  public FileOrServerConfigProvider(KeaConfigProvider file, KeaConfigProvider kea) {
    this.file = file;
    this.kea = kea;
    lastUsed = file;
  }

  @Override
  public String name() {
    return lastUsed.name();
  }

  @Override
  public String changeToken() throws IOException {
    return hasConfigBackend ? file.changeToken() + " " + kea.changeToken() : file.changeToken();
  }

  @Override
  public byte[] read() throws IOException, KeaFormatException, InterruptedException {
    lastUsed = file;
    byte[] bytes = file.read();
    hasConfigBackend = KeaConfigReader.read(bytes, file.name(), "").hasConfigBackend();
    if (hasConfigBackend) {
      try {
        bytes = kea.read();
        lastUsed = kea;
      } catch (IOException e) {
        LOG.debug(
            "{} has only some of the links, and fetching the rest from Kea failed: {}",
            file.name(),
            e.getMessage());
      }
    }
    return bytes;
  }
}

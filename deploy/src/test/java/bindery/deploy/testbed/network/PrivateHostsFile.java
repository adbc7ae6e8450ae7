package bindery.deploy.testbed.network;

import bindery.deploy.testbed.process.SystemCommands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;

/**
 * Maps node names to simulated hosts in an {@code /etc/hosts} that is private to this process's
 * mount namespace. Not thread-safe.
 */
public final class PrivateHostsFile {
  private static final Path FILE = Path.of("/etc/hosts");

  private final Map<String, Integer> hosts = new TreeMap<>();

  /** Mounts a new file from this directory, containing only localhost. */
  public PrivateHostsFile(Path directory) throws IOException {
    Path privateFile = directory.resolve("hosts");
    Files.createFile(privateFile);
    SystemCommands.run("mount --bind " + privateFile + " " + FILE);
    write();
  }

  /** Maps a name to a host, replacing any earlier mapping. */
  public void put(String name, int host) throws IOException {
    hosts.put(name, host);
    write();
  }

  private void write() throws IOException {
    StringBuilder text = new StringBuilder("127.0.0.1 localhost\n");
    hosts.forEach(
        (name, host) ->
            text.append(SimulatedNetwork.address(host)).append(' ').append(name).append('\n'));
    Files.writeString(FILE, text);
  }
}

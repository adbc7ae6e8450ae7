package bindery.released;

import bindery.raft.storage.BootstrapPermit;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs a single node of an unpacked package as a child process, on loopback. */
public final class PackagedNode implements AutoCloseable {
  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final long POLL_MILLIS = 100;
  private static final HttpClient HTTP = HttpClient.newHttpClient();

  private final String api;
  private final String leasequery;
  private final String http;
  private final Path log;
  private final Process process;

  /** Supplies a free HOST:PORT for each listener. */
  public interface AddressSource {
    String next() throws IOException;
  }

  private PackagedNode(Path program, Path directory, AddressSource addresses) throws IOException {
    api = addresses.next();
    leasequery = addresses.next();
    http = addresses.next();
    log = directory.resolve("node.log");
    process =
        new ProcessBuilder(
                commandLine(
                    program,
                    "node",
                    "--data=" + directory.resolve("data"),
                    "--api-listen=" + api,
                    "--leasequery-listen=" + leasequery,
                    "--http-listen=" + http,
                    "--raft-listen=" + addresses.next(),
                    "--raft-election-timeout=300ms"))
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
  }

  /**
   * Starts a node and waits until it is ready.
   *
   * @param directory has the data directory {@code data}, and receives the log
   */
  public static PackagedNode start(Path program, Path directory, AddressSource addresses)
      throws IOException, InterruptedException {
    Path data = directory.resolve("data");
    if (Files.notExists(data)) {
      BootstrapPermit.write(data); // version 1.0.0 and older ignore the file
    }
    PackagedNode node = new PackagedNode(program, directory, addresses);
    long start = System.nanoTime();
    while (!node.isReady()) {
      boolean hasExited = node.process.waitFor(POLL_MILLIS, TimeUnit.MILLISECONDS);
      if (hasExited || System.nanoTime() - start > TIMEOUT.toNanos()) {
        node.close();
        throw new IOException("the node did not become ready:\n" + Files.readString(node.log));
      }
    }
    return node;
  }

  private boolean isReady() throws InterruptedException {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://" + http + "/readyz")).timeout(TIMEOUT).build();
    try {
      return HTTP.send(request, HttpResponse.BodyHandlers.discarding()).statusCode() == 200;
    } catch (IOException notListening) {
      return false;
    }
  }

  /**
   * Runs {@code bindery ARGUMENTS} from the package.
   *
   * @param directory receives the command's output
   */
  public static CommandOutput run(Path program, Path directory, String... arguments)
      throws IOException, InterruptedException {
    Path out = directory.resolve("command.out");
    Path err = directory.resolve("command.err");
    Process command =
        new ProcessBuilder(commandLine(program, arguments))
            .redirectOutput(out.toFile())
            .redirectError(err.toFile())
            .start();
    return new CommandOutput(awaitExit(command), Files.readString(out), Files.readString(err));
  }

  private static List<String> commandLine(Path program, String... arguments) {
    List<String> command = new ArrayList<>(List.of(program.resolve("bin/bindery").toString()));
    command.addAll(List.of(arguments));
    return command;
  }

  private static int awaitExit(Process process) throws IOException, InterruptedException {
    if (!process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
      process.destroyForcibly();
      throw new IOException("process " + process.pid() + " did not exit within " + TIMEOUT);
    }
    return process.exitValue();
  }

  public String apiAddress() {
    return api;
  }

  public String leasequeryAddress() {
    return leasequery;
  }

  /** Stops the node with SIGTERM, so that it flushes its store. */
  void stop() throws IOException, InterruptedException {
    process.destroy();
    if (awaitExit(process) != 0) {
      throw new IOException("the node did not stop cleanly:\n" + Files.readString(log));
    }
  }

  /** Kills the node if it is running. */
  @Override
  public void close() {
    var unused = process.destroyForcibly().onExit().join();
  }
}

package bindery.deploy.testbed.cluster;

import bindery.deploy.testbed.PackagedProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * Runs three packaged nodes on loopback with mutual TLS, using certificates from {@code bindery
 * cert}.
 */
public final class MutualTlsCluster implements AutoCloseable {
  public static final String NAME = "edge";

  private final PackagedProgram program;
  private final Path directory;
  private final Path caDirectory;
  private final int basePort;
  private final Map<Integer, Process> nodes = new HashMap<>();

  /** Creates the CA and the node certificates, but starts no node. */
  public MutualTlsCluster(PackagedProgram program, Path directory) throws IOException {
    this.program = program;
    this.directory = directory;
    caDirectory = directory.resolve("pki");
    basePort = DevClusterProcess.freeBasePort();
    program.runSuccessfully("cert", "ca", "--cluster", NAME, "--dir", caDirectory.toString());
    // No --address is needed: a node certificate always includes 127.0.0.1.
    IntStream.rangeClosed(1, 3)
        .parallel()
        .forEach(
            node ->
                program.runSuccessfully(
                    "cert", "node", "n" + node, "--dir", caDirectory.toString()));
    for (int node = 1; node <= 3; node++) {
      installCertificates(node);
    }
  }

  public Path caDirectory() {
    return caDirectory;
  }

  /**
   * Copies a node's certificate and key, the CA certificate and the CRL to the node's TLS
   * directory.
   */
  public void installCertificates(int node) throws IOException {
    Path to = Files.createDirectories(tlsDirectory(node));
    for (String file : List.of("ca.crt", "ca.crl", "n" + node + ".crt", "n" + node + ".key")) {
      Path temporary = to.resolve(file + ".new");
      Files.copy(
          caDirectory.resolve(file),
          temporary,
          StandardCopyOption.COPY_ATTRIBUTES,
          StandardCopyOption.REPLACE_EXISTING);
      Files.move(temporary, to.resolve(file), StandardCopyOption.REPLACE_EXISTING);
    }
  }

  public Path tlsDirectory(int node) {
    return directory.resolve("n" + node).resolve("tls");
  }

  /** Writes a node's configuration file and returns its path. */
  public Path writeConfig(int node, String cluster, Path tlsDirectory, Path data)
      throws IOException {
    Path file = Files.createDirectories(data.resolveSibling(cluster)).resolve("bindery.yaml");
    return Files.writeString(
        file,
        """
        cluster: %s
        node: n%d
        data: %s
        members: { n1: "127.0.0.1:%d", n2: "127.0.0.1:%d", n3: "127.0.0.1:%d" }
        tls:
          ca: %s/ca.crt
          cert: %s/n%d.crt
          key: %s/n%d.key
          crl: %s/ca.crl
        api: { listen: "127.0.0.1:%d" }
        http: { listen: "127.0.0.1:%d" }
        leasequery:
          listen: "127.0.0.1:%d"
          tls-listen: "127.0.0.1:%d"
          requestors: [ "127.0.0.1" ]
        """
            .formatted(
                cluster,
                node,
                data,
                port(1, 3),
                port(2, 3),
                port(3, 3),
                tlsDirectory,
                tlsDirectory,
                node,
                tlsDirectory,
                node,
                tlsDirectory,
                port(node, 2),
                port(node, 4),
                port(node, 1),
                port(node, 5)));
  }

  public void start(int node) throws IOException {
    Path home = directory.resolve("n" + node);
    start(
        node,
        writeConfig(node, NAME, tlsDirectory(node), home.resolve("data")),
        home.resolve("log"));
  }

  /** Starts a process with the given configuration in place of a node. */
  public void start(int node, Path config, Path log) throws IOException {
    nodes.put(node, program.start(log, List.of(), "node", "--config", config.toString()));
  }

  /** Stops a node with SIGTERM. */
  public void stop(int node) throws InterruptedException {
    Process process = nodes.remove(node);
    process.destroy();
    if (!process.waitFor(60, TimeUnit.SECONDS)) {
      process.destroyForcibly();
      throw new AssertionError("n" + node + " did not stop");
    }
  }

  public void startAll() throws IOException {
    for (int node = 1; node <= 3; node++) {
      start(node);
    }
  }

  public void awaitAllReady() {
    for (int node = 1; node <= 3; node++) {
      awaitReady(node);
    }
  }

  /** Waits until a node reports ready over HTTP. */
  public void awaitReady(int node) {
    ReadinessPoller.awaitReady(port(node, 4));
  }

  private int port(int node, int offset) {
    return basePort + 10 * (node - 1) + offset;
  }

  public String apiAddress(int node) {
    return "127.0.0.1:" + port(node, 2);
  }

  public String httpAddress(int node) {
    return "127.0.0.1:" + port(node, 4);
  }

  /** Returns a node's TLS leasequery port. */
  public int leasequeryTlsPort(int node) {
    return port(node, 5);
  }

  public String log(int node) throws IOException {
    return Files.readString(directory.resolve("n" + node).resolve("log"));
  }

  /** Returns the TLS command-line options for the named client. */
  public List<String> tlsOptions(String client) {
    return List.of(
        "--ca",
        caDirectory.resolve("ca.crt").toString(),
        "--cert",
        caDirectory.resolve(client + ".crt").toString(),
        "--key",
        caDirectory.resolve(client + ".key").toString());
  }

  /** Runs a command with the named client's certificate. */
  public PackagedProgram.CommandResult run(String input, String client, String... arguments) {
    List<String> all = new ArrayList<>(List.of(arguments));
    all.addAll(tlsOptions(client));
    return program.runWithInput(input, all.toArray(new String[0]));
  }

  /** Feeds JSON lines to a node with the certificate {@code kea-1}. */
  public PackagedProgram.CommandResult feed(int node, String source, String lines) {
    return run(
        lines, "kea-1", "feed", "json", "-", "--source", source, "--server", apiAddress(node));
  }

  @Override
  public void close() {
    nodes.values().forEach(Process::destroy);
    for (Process process : nodes.values()) {
      try {
        if (!process.waitFor(40, TimeUnit.SECONDS)) {
          process.destroyForcibly();
        }
      } catch (InterruptedException e) {
        process.destroyForcibly();
        Thread.currentThread().interrupt();
      }
    }
  }
}

package bindery.deploy.testbed.cluster;

import bindery.deploy.testbed.PackagedProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;

/**
 * Runs three packaged nodes on loopback with mutual TLS, using certificates from {@code bindery
 * cert}.
 */
public final class MutualTlsCluster implements AutoCloseable {
  public static final String NAME = "edge";

  private final PackagedProgram program;
  private final Path directory;
  private final Path caDirectory;
  private final Cluster cluster;

  /** Creates the CA and the node certificates, but starts no node. */
  public MutualTlsCluster(PackagedProgram program, Path directory) throws IOException {
    this.program = program;
    this.directory = directory;
    caDirectory = directory.resolve("pki");
    cluster =
        Cluster.onLoopback(program, directory, 3, Ports.freeBase())
            .set("cluster", NAME)
            .set("leasequery.requestors", List.of(Cluster.LOOPBACK));
    program
        .inProcess()
        .runSuccessfully("cert", "ca", "--cluster", NAME, "--dir", caDirectory.toString());
    // No --address is needed: a node certificate always includes 127.0.0.1.
    for (int node = 1; node <= 3; node++) {
      program
          .inProcess()
          .runSuccessfully("cert", "node", "n" + node, "--dir", caDirectory.toString());
      installCertificates(node);
      useCertificates(node, tlsDirectory(node));
      node(node).set("leasequery.tls-listen", Cluster.LOOPBACK + ":" + leasequeryTlsPort(node));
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

  /** Makes a node read its TLS files from a directory, from its next start. */
  public void useCertificates(int node, Path from) {
    node(node)
        .set("tls.ca", from.resolve("ca.crt"))
        .set("tls.crl", from.resolve("ca.crl"))
        .set("tls.cert", from.resolve("n" + node + ".crt"))
        .set("tls.key", from.resolve("n" + node + ".key"));
  }

  /** Returns the nodes. The commands and feeders of that object need {@link #tlsOptions}. */
  public Cluster cluster() {
    return cluster;
  }

  public Node node(int number) {
    return cluster.node(number);
  }

  /** Starts the nodes without waiting, so that a test can create client certificates meanwhile. */
  public void startAll() {
    cluster.nodes().forEach(Node::start);
  }

  public void awaitAllReady() {
    cluster.awaitReady();
  }

  /** Returns a node's TLS leasequery port. */
  public int leasequeryTlsPort(int node) {
    return node(node).httpPort() + 1;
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
    return program.runWithInput(input, withTlsOptions(client, arguments));
  }

  /** Like {@link #run}, for setup and polling; see {@link PackagedProgram#inProcess}. */
  public PackagedProgram.CommandResult runInProcess(String client, String... arguments) {
    return program.inProcess().run(withTlsOptions(client, arguments));
  }

  private String[] withTlsOptions(String client, String... arguments) {
    List<String> all = new ArrayList<>(List.of(arguments));
    all.addAll(tlsOptions(client));
    return all.toArray(String[]::new);
  }

  /** Feeds JSON lines to a node with the certificate {@code kea-1}. */
  public PackagedProgram.CommandResult feed(int node, String source, String lines) {
    return run(
        lines,
        "kea-1",
        "feed",
        "json",
        "-",
        "--source",
        source,
        "--server",
        node(node).apiAddress());
  }

  @Override
  public void close() {
    cluster.close();
  }
}

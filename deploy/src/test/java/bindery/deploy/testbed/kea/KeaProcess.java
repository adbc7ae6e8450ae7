package bindery.deploy.testbed.kea;

import static org.awaitility.Awaitility.await;

import bindery.deploy.testbed.process.RestartableProcess;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Runs a {@code kea-dhcp6} process and sends commands to its control socket. */
public final class KeaProcess implements AutoCloseable {
  /** Debian's path of the configuration file. */
  public static final Path CONFIG = Path.of("/etc/kea/kea-dhcp6.conf");

  /** Debian's path of the lease file. */
  public static final Path LEASES = Path.of("/var/lib/kea/kea-leases6.csv");

  private static final String CONTROL = "control";
  private static final ObjectMapper MAPPER = new ObjectMapper();
  private static final Duration START_TIMEOUT = Duration.ofMinutes(2);
  private static final Map<String, String> ENVIRONMENT =
      Map.of("KEA_PIDFILE_DIR", "/run/kea", "KEA_LOCKFILE_DIR", "none");

  // The lease file cleanup is a child process of Kea, and in 2.2 it inherits the control socket's
  // lock.
  private static final List<String> CLEANUP_RUNNING_MESSAGES =
      List.of("while the lease file cleanup is in", "cannot lock socket lockfile");

  // Newer versions require that their directories are not world-accessible.
  public static final FileAttribute<?> PRIVATE_PERMISSIONS =
      PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwxr-x---"));

  private final RestartableProcess process;
  private final Path controlSocket;
  private volatile int logLengthAtLaunch;

  private KeaProcess(RestartableProcess process, Path controlSocket) {
    this.process = process;
    this.controlSocket = controlSocket;
  }

  /** Prepares this machine's installed Kea, with its standard directories, without starting it. */
  public static KeaProcess local(String config, Path log) throws IOException {
    Files.writeString(CONFIG, config);
    return new KeaProcess(
        new RestartableProcess(
            "kea", List.of("kea-dhcp6", "-c", CONFIG.toString()), ENVIRONMENT, log),
        Path.of("/run/kea", CONTROL));
  }

  /**
   * Prepares a Kea of the given version on its own host, without starting it.
   *
   * @param host 0 for this process's own network
   * @param home a new directory for all its files
   * @param environment additional variables
   */
  public static KeaProcess onHost(
      int host, KeaVersion version, String config, Path home, Map<String, String> environment)
      throws IOException {
    Path root = version.root();
    StringBuilder mounts = new StringBuilder("mount --rbind /dev " + root.resolve("dev"));
    for (String path : List.of("etc", "var/lib", "run")) {
      Path hostDirectory = home.resolve(path.replace('/', '-'));
      Files.createDirectories(hostDirectory, PRIVATE_PERMISSIONS);
      Files.createDirectories(root.resolve(path).resolve("kea"));
      mounts.append(" && mount --bind %s %s/%s/kea".formatted(hostDirectory, root, path));
    }
    Files.createDirectories(root.resolve("dev"));
    Files.writeString(home.resolve("etc").resolve(CONFIG.getFileName()), config);
    Map<String, String> all = new HashMap<>(ENVIRONMENT);
    all.putAll(environment);
    String script = mounts + " && exec chroot " + root + " /usr/sbin/kea-dhcp6 -c " + CONFIG;
    List<String> command = List.of("unshare", "--mount", "sh", "-c", script);
    return new KeaProcess(
        new RestartableProcess(
            "kea" + host,
            host == 0 ? command : KeaHostNamespaces.commandOn(host, command),
            all,
            home.resolve("log")),
        home.resolve("run").resolve(CONTROL));
  }

  public RestartableProcess process() {
    return process;
  }

  /**
   * Starts Kea and waits until it is serving. Kea exits at startup while the cleanup of a killed
   * instance is still running; this method then starts it again, as a service manager would.
   */
  public void start() {
    launch();
    await()
        .atMost(START_TIMEOUT)
        .pollInterval(Duration.ofMillis(50))
        .ignoreExceptionsInstanceOf(IOException.class) // not listening yet
        .until(this::isServing);
  }

  private boolean isServing() throws IOException {
    if (!process.isAlive()) {
      if (CLEANUP_RUNNING_MESSAGES.stream().noneMatch(process.log()::contains)) {
        process.requireAlive();
      }
      launch();
    }
    // A Kea that fails to start still answers the commands that are already waiting.
    return command("status-get").get("result").asInt() == 0
        && process.log().indexOf("DHCP6_INIT_FAIL", logLengthAtLaunch) < 0;
  }

  private void launch() {
    logLengthAtLaunch = process.log().length();
    process.start();
  }

  /** Sends a command to the control socket and returns the JSON response. */
  public JsonNode command(String name) throws IOException {
    return send("{ \"command\": \"%s\" }".formatted(name));
  }

  /** Sends a command whose arguments are a JSON object. */
  public JsonNode command(String name, String arguments) throws IOException {
    return send("{ \"command\": \"%s\", \"arguments\": %s }".formatted(name, arguments));
  }

  private JsonNode send(String command) throws IOException {
    try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(controlSocket))) {
      ByteBuffer request = ByteBuffer.wrap(command.getBytes(StandardCharsets.UTF_8));
      while (request.hasRemaining()) {
        channel.write(request);
      }
      ByteArrayOutputStream response = new ByteArrayOutputStream();
      ByteBuffer buffer = ByteBuffer.allocate(64 << 10);
      while (channel.read(buffer) >= 0) {
        response.write(buffer.array(), 0, buffer.position());
        buffer.clear();
      }
      return MAPPER.readTree(response.toByteArray());
    }
  }

  /** Returns the number of lease file cleanups that Kea has started. */
  public long cleanupCount() {
    return process
        .log()
        .lines()
        .filter(line -> line.contains("DHCPSRV_MEMFILE_LFC_EXECUTE"))
        .count();
  }

  @Override
  public void close() {
    process.close();
  }
}

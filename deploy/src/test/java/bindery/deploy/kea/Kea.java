package bindery.deploy.kea;

import static org.awaitility.Awaitility.await;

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

/** A {@code kea-dhcp6}: a process of its own, and its control socket. */
final class Kea implements AutoCloseable {
  /** Its configuration, where Debian has it. */
  static final Path CONFIG = Path.of("/etc/kea/kea-dhcp6.conf");

  /** Its lease file, where Debian has it. */
  static final Path LEASES = Path.of("/var/lib/kea/kea-leases6.csv");

  private static final String CONTROL = "control";
  private static final ObjectMapper MAPPER = new ObjectMapper();
  private static final Duration START_MAX = Duration.ofMinutes(2);
  private static final Map<String, String> ENVIRONMENT =
      Map.of("KEA_PIDFILE_DIR", "/run/kea", "KEA_LOCKFILE_DIR", "none");

  // The clean-up is a child of Kea, and in 2.2 it inherits the lock of the control socket.
  private static final List<String> CLEAN_UP_IN_THE_WAY =
      List.of("while the lease file cleanup is in", "cannot lock socket lockfile");

  // Newer versions want nobody else to see what is theirs.
  private static final FileAttribute<?> OWN =
      PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwxr-x---"));

  private final Daemon daemon;
  private final Path control;

  private Kea(Daemon daemon, Path control) {
    this.daemon = daemon;
    this.control = control;
  }

  /** This machine's own, in its own folders. It does not run yet. */
  static Kea of(String config, Path log) throws IOException {
    Files.writeString(CONFIG, config);
    return new Kea(
        new Daemon("kea", List.of("kea-dhcp6", "-c", CONFIG.toString()), ENVIRONMENT, log),
        Path.of("/run/kea", CONTROL));
  }

  /**
   * One of that version on a host of its own. It does not run yet.
   *
   * @param home a new folder for all that it keeps
   * @param environment further variables
   */
  static Kea on(
      int host, KeaVersion version, String config, Path home, Map<String, String> environment)
      throws IOException {
    Path root = version.root();
    StringBuilder mounts = new StringBuilder("mount --rbind /dev " + root.resolve("dev"));
    for (String place : List.of("etc", "var/lib", "run")) {
      Path own = home.resolve(place.replace('/', '-'));
      Files.createDirectories(own, OWN);
      Files.createDirectories(root.resolve(place).resolve("kea"));
      mounts.append(" && mount --bind %s %s/%s/kea".formatted(own, root, place));
    }
    Files.createDirectories(root.resolve("dev"));
    Files.writeString(home.resolve("etc").resolve(CONFIG.getFileName()), config);
    Map<String, String> all = new HashMap<>(ENVIRONMENT);
    all.putAll(environment);
    String inside = mounts + " && exec chroot " + root + " /usr/sbin/kea-dhcp6 -c " + CONFIG;
    return new Kea(
        new Daemon(
            "kea" + host,
            Hosts.on(host, List.of("unshare", "--mount", "sh", "-c", inside)),
            all,
            home.resolve("log")),
        home.resolve("run").resolve(CONTROL));
  }

  Daemon daemon() {
    return daemon;
  }

  /**
   * Starts it, and waits until it serves. While the clean-up of one that was killed goes on, Kea
   * does not start; it is started again then, as a supervisor would.
   */
  void start() {
    daemon.start();
    await()
        .atMost(START_MAX)
        .pollInterval(Duration.ofMillis(50))
        .ignoreExceptions() // not listening yet
        .until(this::isServing);
  }

  private boolean isServing() throws IOException {
    if (!daemon.isAlive()) {
      if (CLEAN_UP_IN_THE_WAY.stream().noneMatch(daemon.log()::contains)) {
        daemon.requireAlive();
      }
      daemon.start();
    }
    return command("status-get").get("result").asInt() == 0;
  }

  /** Asks it by its control socket; one answer, as JSON. */
  JsonNode command(String name) throws IOException {
    try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(control))) {
      ByteBuffer question =
          ByteBuffer.wrap(
              "{ \"command\": \"%s\" }".formatted(name).getBytes(StandardCharsets.UTF_8));
      while (question.hasRemaining()) {
        channel.write(question);
      }
      ByteArrayOutputStream answer = new ByteArrayOutputStream();
      ByteBuffer piece = ByteBuffer.allocate(64 << 10);
      while (channel.read(piece) >= 0) {
        answer.write(piece.array(), 0, piece.position());
        piece.clear();
      }
      return MAPPER.readTree(answer.toByteArray());
    }
  }

  /** How often it has had its lease file cleaned up. */
  long cleanings() {
    return daemon
        .log()
        .lines()
        .filter(line -> line.contains("DHCPSRV_MEMFILE_LFC_EXECUTE"))
        .count();
  }

  @Override
  public void close() {
    daemon.close();
  }
}

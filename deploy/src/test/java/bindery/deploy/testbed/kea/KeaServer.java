package bindery.deploy.testbed.kea;

import static org.awaitility.Awaitility.await;

import bindery.deploy.testbed.process.FakeTimeClock;
import bindery.deploy.testbed.process.RestartableProcess;
import bindery.deploy.testbed.process.SimulatedTime;
import bindery.deploy.testbed.process.SystemCommands;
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
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Runs a real {@code kea-dhcp6} of any {@link KeaVersion}, and sends commands to its control
 * socket. Kea runs in a chroot, where it sees private directories at Debian's paths.
 */
public final class KeaServer implements AutoCloseable {
  private static final String CONFIG_NAME = "kea-dhcp6.conf";

  private static final int SIGSEGV_EXIT_CODE = 139;
  private static final ObjectMapper MAPPER = new ObjectMapper();
  private static final Duration START_TIMEOUT = Duration.ofMinutes(2);
  private static final Map<String, String> ENVIRONMENT =
      Map.of("KEA_PIDFILE_DIR", "/run/kea", "KEA_LOCKFILE_DIR", "none");

  // The lease file cleanup is a child process of Kea, and in 2.2 it inherits the control socket's
  // lock.
  private static final List<String> CLEANUP_RUNNING_MESSAGES =
      List.of("while the lease file cleanup is in", "cannot lock socket lockfile");

  // Newer versions require that their directories are not world-accessible.

  private static final FileAttribute<?> PRIVATE_PERMISSIONS =
      PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwxr-x---"));

  private final RestartableProcess process;
  private final Path home;
  private final List<Runnable> loadListeners = new ArrayList<>();
  private KeaConfig config;
  private volatile int logLengthAtLaunch;
  private volatile Runnable hookCrashListener = () -> {};
  private volatile CompletableFuture<?> crashCheck = CompletableFuture.completedFuture(null);

  /**
   * Prepares a server without starting it. The caller must have its own mount namespace.
   *
   * @param home a new directory for all its files
   */
  public KeaServer(KeaConfig config, Path home) throws IOException {
    this.config = config;
    this.home = home;
    Path root = config.version().root();
    StringBuilder script =
        new StringBuilder("mount --rbind /dev " + Files.createDirectories(root.resolve("dev")));
    for (String parent : List.of("etc", "var/lib", "run")) {
      Path own = Files.createDirectories(privateDirectory(parent), PRIVATE_PERMISSIONS);
      String mount =
          "mount --bind " + own + " " + Files.createDirectories(root.resolve(parent + "/kea"));
      if (config.version() == KeaVersion.INSTALLED) {
        SystemCommands.run(mount);
      } else {
        script.append(" && ").append(mount);
      }
    }
    // Kea loses leases from its files if kea-lfc needs longer than lfc-interval. The tests have
    // short intervals, so other processes must not starve it.
    script.append(
        " && exec nice -n -10 chroot %s /usr/sbin/kea-dhcp6 -c /etc/kea/%s"
            .formatted(root, CONFIG_NAME));
    process =
        new RestartableProcess(
            "kea" + config.host(),
            List.of("unshare", "--mount", "sh", "-c", script.toString()),
            ENVIRONMENT,
            home.resolve("log"));
    moveToHost(process);
    saveConfig(config);
  }

  private Path privateDirectory(String parent) {
    return home.resolve(parent.replace('/', '-'));
  }

  // Returns the path at which the test sees Kea's /PARENT/kea.
  private Path directory(String parent) {
    return config.version() == KeaVersion.INSTALLED
        ? Path.of("/", parent, "kea")
        : privateDirectory(parent);
  }

  public Path configDirectory() {
    return directory("etc");
  }

  public Path configFile() {
    return configDirectory().resolve(CONFIG_NAME);
  }

  public Path leaseDirectory() {
    return directory("var/lib");
  }

  /** Returns the lease file with the default name. */
  public Path leaseFile() {
    return leaseDirectory().resolve("kea-leases6.csv");
  }

  public Path controlSocket() {
    return directory("run").resolve("control");
  }

  /** Returns the configuration that was saved last. */
  public KeaConfig config() {
    return config;
  }

  /**
   * Replaces the configuration file atomically. A running Kea does not load it. The version and the
   * host must stay the same.
   */
  public void saveConfig(KeaConfig changed) throws IOException {
    config = changed;
    Path next = Files.writeString(configDirectory().resolve("next.conf"), changed.toString());
    Files.move(next, configFile(), StandardCopyOption.ATOMIC_MOVE);
  }

  /**
   * Saves a configuration, and fails unless the running Kea loads it. Kea refuses a reload during a
   * lease file cleanup, so this method repeats it until the cleanup has ended.
   */
  public void reload(KeaConfig changed) throws IOException {
    saveConfig(changed);
    requireSuccess(
        await()
            .atMost(START_TIMEOUT)
            .pollInSameThread()
            .pollDelay(Duration.ZERO)
            .until(
                () -> command("config-reload"),
                response ->
                    CLEANUP_RUNNING_MESSAGES.stream()
                        .noneMatch(response.path("text").asText()::contains)));
    loadListeners.forEach(Runnable::run);
  }

  /** Runs an action after each later start and reload, because Kea then loads its lease file. */
  public void onLeaseFileLoad(Runnable action) {
    loadListeners.add(action);
  }

  /**
   * Runs an action in another thread if Kea has the {@code lease_query} hook, and dies of SIGSEGV.
   * That is a known bug of Kea 3.0.4. {@link #close} waits for the action.
   */
  public void onHookCrash(Runnable action) {
    hookCrashListener = action;
  }

  /** Gives Kea its own wall clock, from the next start. */
  public SimulatedTime.HostClock useClock(SimulatedTime time) throws IOException {
    Files.copy(
        FakeTimeClock.library("libfaketimeMT.so.1"), configDirectory().resolve("libfaketime.so"));
    SimulatedTime.HostClock clock = time.newClock(configDirectory().resolve("clock"));
    process.setEnvironment(clock.environment());
    process.setEnvironment(
        Map.of(
            "LD_PRELOAD", "/etc/kea/libfaketime.so", "FAKETIME_TIMESTAMP_FILE", "/etc/kea/clock"));
    return clock;
  }

  /**
   * Puts a process, such as a feeder, into this server's network namespace, from its next start.
   */
  public void moveToHost(RestartableProcess other) {
    if (config.host() != 0) {
      other.wrap(KeaHostNamespaces.host(config.host()).command());
    }
  }

  /**
   * Returns the arguments of {@code bindery feed} that follow this server as the source {@code
   * kea1}.
   *
   * @param kind {@code kea-csv} or {@code kea-ha}
   */
  public List<String> feederArguments(String kind, String... options) {
    List<String> arguments =
        new ArrayList<>(List.of(kind, "--source=kea1", "--kea-config=" + configFile()));
    arguments.addAll(
        kind.equals("kea-ha")
            ? List.of("--kea", HaRelationship.url(config.host()))
            : List.of(leaseFile().toString(), "--follow"));
    arguments.addAll(List.of(options));
    return arguments;
  }

  /**
   * Waits until a new exchange gets a later time than all earlier ones. Kea counts whole seconds.
   */
  public static void awaitNextSecond() {
    long second = System.currentTimeMillis() / 1_000;
    await()
        .pollInterval(Duration.ofMillis(20))
        .until(() -> System.currentTimeMillis() / 1_000 > second);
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
    loadListeners.forEach(Runnable::run);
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
    if (config.hasLeasequeryHook()) {
      crashCheck = process.exitCode().thenAcceptAsync(this::checkExitCode);
    }
  }

  private void checkExitCode(int code) {
    if (code == SIGSEGV_EXIT_CODE) {
      hookCrashListener.run();
    }
  }

  /** Sends a command to the control socket and returns the JSON response. */
  public JsonNode command(String name) throws IOException {
    return send("{ \"command\": \"%s\" }".formatted(name));
  }

  /** Sends a command whose arguments are a JSON object. */
  public JsonNode command(String name, String arguments) throws IOException {
    return send("{ \"command\": \"%s\", \"arguments\": %s }".formatted(name, arguments));
  }

  /** Sends a command that must succeed. */
  public void execute(String name, String arguments) throws IOException {
    requireSuccess(command(name, arguments));
  }

  /** Reclaims the expired leases now. Kea keeps their rows, as it does when its timer runs. */
  public void reclaimExpiredLeases() throws IOException {
    execute("leases-reclaim", "{ \"remove\": false }");
  }

  private static void requireSuccess(JsonNode response) {
    if (response.path("result").asInt(-1) != 0) {
      throw new IllegalStateException("Kea refused a command: " + response);
    }
  }

  private JsonNode send(String command) throws IOException {
    try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(controlSocket()))) {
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
    crashCheck.join();
  }
}

package bindery.deploy.testbed.network;

import static org.awaitility.Awaitility.await;

import bindery.deploy.testbed.process.NamespaceRunner;
import bindery.deploy.testbed.process.SystemCommands;
import com.google.errorprone.annotations.CanIgnoreReturnValue;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * Simulates a host as a named network namespace. The test must run in its own network and mount
 * namespaces (see {@link NamespaceRunner}), so the names are private and all hosts disappear when
 * it exits. The constructor only names the namespace. Thread-safe.
 */
public record NetworkNamespace(String name) {
  private static final Path DIRECTORY = Path.of("/run/netns");
  private static final Duration LINK_TIMEOUT = Duration.ofMinutes(1);

  private static boolean isDirectoryPrivate;

  /** Creates the namespace with only its loopback interface. */
  @CanIgnoreReturnValue
  public NetworkNamespace create() {
    makeDirectoryPrivate();
    SystemCommands.run("ip netns add " + name);
    ip("link set lo up");
    return this;
  }

  private static synchronized void makeDirectoryPrivate() {
    if (!isDirectoryPrivate) {
      SystemCommands.run("mkdir -p " + DIRECTORY);
      SystemCommands.run("mount -t tmpfs tmpfs " + DIRECTORY);
      isDirectoryPrivate = true;
    }
  }

  public boolean exists() {
    makeDirectoryPrivate();
    return Files.exists(DIRECTORY.resolve(name));
  }

  /** Deletes the namespace. Its veth pairs disappear shortly after its last process. */
  public void delete() {
    SystemCommands.run("ip netns delete " + name);
  }

  /** Adds eth0 with these addresses, and connects it to a new device in the test's namespace. */
  public void connect(String device, String... addresses) {
    SystemCommands.run(
        "ip link add %s up type veth peer name eth0 netns %s".formatted(device, name));
    bringUp("eth0", addresses);
  }

  /** Connects eth0 to a bridge in the test's namespace. The bridge's port has this host's name. */
  public void connectToBridge(String bridge, String address) {
    connect(name, address);
    SystemCommands.run("ip link set " + name + " master " + bridge);
  }

  /** Gives a device addresses with prefix lengths, which are usable at once, and sets it up. */
  public void bringUp(String device, String... addresses) {
    for (String address : addresses) {
      ip("address add " + address + " dev " + device + (address.contains(":") ? " nodad" : ""));
    }
    ip("link set " + device + " up");
  }

  /**
   * Waits until a device has a usable link-local address. The kernel can report a new link as
   * running a second late, and a DHCP server that starts earlier opens no socket on it.
   */
  public void awaitLink(String device) {
    String arguments = "-6 address show dev " + device + " scope link -tentative";
    await(device + " of " + name).atMost(LINK_TIMEOUT).until(() -> ip(arguments).contains("inet6"));
  }

  /** Runs {@code ip} with arguments that are separated by single spaces, and returns its output. */
  @CanIgnoreReturnValue
  public String ip(String arguments) {
    return SystemCommands.output(List.of(("ip -n " + name + " " + arguments).split(" ")));
  }

  /**
   * Returns the command line that runs a command on this host, with the test's mounts. Without
   * arguments, it returns a wrapper for another command.
   */
  public List<String> command(String... arguments) {
    return Stream.concat(
            Stream.of("nsenter", "--net=" + DIRECTORY.resolve(name)), Stream.of(arguments))
        .toList();
  }

  /** Returns a wrapper that also shows this host's devices in /sys, in a copy of the mounts. */
  public List<String> wrapperWithSysfs() {
    return List.of("ip", "netns", "exec", name);
  }
}

package bindery.deploy.install;

import bindery.deploy.testbed.DocCommands;
import bindery.deploy.testbed.kea.KeaAppArmor;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Boots the machines of docs/install.md. Root can log in to each from the others, with SSH. */
final class GuideMachines {
  static final List<String> NODES = List.of("n1", "n2", "n3");
  static final List<String> ALL = List.of("n1", "n2", "n3", "kea1", "admin");

  private static final Map<String, Integer> NUMBERS =
      Map.of("n1", 1, "n2", 2, "n3", 3, "n4", 4, "kea1", 5, "kea2", 6, "relay", 8, "admin", 9);

  // All machines have the host key of their image, so root uses that key too. They run no login
  // manager, which PAM would call.
  private static final String SSH_SETUP =
      """
      install -D -m 0600 /etc/ssh/ssh_host_ed25519_key /root/.ssh/id_ed25519
      ssh-keygen -y -f /root/.ssh/id_ed25519 > /root/.ssh/authorized_keys
      printf 'StrictHostKeyChecking accept-new\\nLogLevel ERROR\\n' > /root/.ssh/config
      echo 'UsePAM no' > /etc/ssh/sshd_config.d/test.conf
      systemctl start ssh
      """;

  private final Path image;
  private final Path directory;
  private final Map<String, Path> bindMounts;
  private final Map<String, SystemdContainer> machines = new HashMap<>();

  /** Boots all machines from one image, with the Debian package and other files by their path. */
  GuideMachines(Path image, Path directory, Path deb, Map<String, Path> files) throws IOException {
    this.image = image;
    this.directory = directory;
    SystemdContainer.prepareNetwork();
    bindMounts = new HashMap<>(files);
    bindMounts.put("/root/" + nameInGuide(deb), deb);
    for (String name : ALL) {
      boot(name);
    }
  }

  /** Returns a package's file name. The guide names amd64, whatever this host's architecture. */
  static String nameInGuide(Path deb) {
    return deb.getFileName().toString().replace("_arm64", "_amd64");
  }

  /** Boots a machine. At first, n4, kea2 and relay are not running. */
  void boot(String name) throws IOException {
    StringBuilder hosts = new StringBuilder("127.0.0.1 localhost\n::1 localhost\n");
    NUMBERS.forEach((host, number) -> hosts.append("10.0.0." + number + " " + host + "\n"));
    SystemdContainer machine =
        SystemdContainer.boot(
            image,
            directory.resolve(name),
            name,
            "10.0.0." + NUMBERS.get(name),
            hosts.toString(),
            bindMounts);
    machine.runChecked(SSH_SETUP);
    if (name.startsWith("n")) {
      machine.runChecked("ip address add " + queryAddress(name) + "/64 dev eth0 nodad");
    }
    machines.put(name, machine);
  }

  /** Returns the address at which routers query a node. */
  static String queryAddress(String node) {
    return "2001:db8:ff::1" + NUMBERS.get(node);
  }

  SystemdContainer get(String name) {
    SystemdContainer machine = machines.get(name);
    if (machine == null) {
      throw new AssertionError("no machine " + name + " (expected one of " + machines.keySet());
    }
    return machine;
  }

  List<SystemdContainer> nodes() {
    return NODES.stream().map(this::get).toList();
  }

  /** Returns the hosts that run a block of the guide. */
  static List<String> hostsOf(DocCommands.Step step) {
    return switch (step.target()) {
      case "all", "deb" -> ALL;
      case "nodes", "bootstrap" -> NODES;
      case "n1", "kea1" -> List.of(step.target());
      default -> List.of("admin");
    };
  }

  void run(DocCommands.Step step) {
    run(step, hostsOf(step));
  }

  /**
   * Runs a block on these hosts at once, and checks the output of the first. The operator's shell
   * stays in the cluster's directory. A block that checks the cluster is repeated until it passes.
   */
  void run(DocCommands.Step step, List<String> hosts) {
    DocCommands.Step inDirectory =
        new DocCommands.Step(
            step.target(),
            "[ ! -d edge-north ] || cd edge-north\n" + step.commands(),
            step.expectedOutput());
    if (step.commands().contains("bindery health") || step.commands().endsWith("status\n")) {
      KeaGuide.runStep(get(hosts.get(0)), inDirectory);
      return;
    }
    String commands = KeaAppArmor.confine(inDirectory.commands());
    step.assertOutput(
        hosts.parallelStream().map(host -> get(host).runChecked(commands)).toList().get(0));
  }

  /** Runs commands on admin, in the shell that docs/maintain.md describes. */
  String operate(String commands) {
    return get("admin").runChecked("cd ~/edge-north && . /etc/bindery/edge-north.env\n" + commands);
  }

  void operate(DocCommands.Step step) {
    step.assertOutput(operate(step.commands()));
  }
}

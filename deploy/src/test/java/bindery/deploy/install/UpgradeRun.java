package bindery.deploy.install;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.deploy.testbed.DocCommands;
import bindery.deploy.testbed.monitoring.PrometheusProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.core.ThrowingRunnable;

/**
 * Upgrades a {@link ReleasedSite} as the changelog and docs/upgrade.md say, rolls it back, upgrades
 * it again and finalizes: {@code UpgradeRun DIR DOCS PACKAGES RELEASED_PACKAGES}.
 *
 * <p>No route may be lost, and the start of the changelog must name each warning that appears.
 */
final class UpgradeRun {
  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final String OLD = "1.0.0";
  private static final String NEW = "2.0.0";

  private static final List<String> HOSTS =
      List.of("n1", "n2", "n3", "kea1", "kea2", "relay", "admin");
  // Captures the logger, and the event or the kind of a source's warning.
  private static final Pattern LOG_LINE =
      Pattern.compile(" (?:WARN |ERROR) (\\S+) - (?:event=(?:source_warning warning=)?(\\S+))?");
  // The pauses depend on the machine's load. A stack trace belongs to the line before it.
  private static final Pattern IGNORED_LINE =
      Pattern.compile(" JvmPauseMonitor - |^\\tat |^[\\w.]+Exception: ");
  private static final Pattern NOTE = Pattern.compile("(?m)^Note: .*\\[([a-z-]+)]$");

  private final GuideMachines machines;
  private final List<DocCommands.Step> manual;
  private final String announced;
  private final RoutedCustomers customers;
  private final List<String> unannounced = new ArrayList<>();

  private UpgradeRun(GuideMachines machines, Path docs) throws IOException {
    this.machines = machines;
    manual = DocCommands.read(docs.resolve("upgrade.md"));
    String changelog = Files.readString(docs.resolveSibling("CHANGELOG.md"));
    announced = changelog.substring(0, changelog.indexOf("\n### Added"));
    customers = new RoutedCustomers(machines);
  }

  public static void main(String[] arguments) throws Exception {
    Path directory = Path.of(arguments[0]);
    GuideMachines machines = boot(directory, Path.of(arguments[2]), Path.of(arguments[3]));
    ReleasedSite.install(machines);
    UpgradeRun run = new UpgradeRun(machines, Path.of(arguments[1]));
    run.customers.start();
    run.awaitHealth();
    HOSTS.forEach(run::newWarnings); // skips those of the installation
    try (PrometheusProcess prometheus = startPrometheus(directory, machines)) {
      run.upgradeAndRollBack();
      run.upgradeAndFinalize();
      run.customers.stop();
      assertThat(prometheus.firedAlerts()).isEmpty();
    }
    assertThat(run.unannounced).isEmpty();
  }

  private static GuideMachines boot(Path directory, Path packages, Path released)
      throws IOException {
    Path deb = InstallRun.find(packages, "bindery_.*");
    Path routes = InstallRun.find(packages, "bindery-routes_.*");
    Path oldRoutes = InstallRun.find(released, "bindery-routes_.*");
    return new GuideMachines(
        SystemdContainer.DEBIAN_13,
        directory,
        InstallRun.find(released, "bindery_.*"),
        Map.of(
            "/root/" + oldRoutes.getFileName(), oldRoutes,
            "/root/new/" + GuideMachines.nameInGuide(deb), deb,
            "/root/new/" + routes.getFileName(), routes));
  }

  // The operator keeps the alert rules of the old version.
  private static PrometheusProcess startPrometheus(Path directory, GuideMachines machines)
      throws IOException {
    String rules =
        machines.get("admin").runChecked("cat /usr/share/doc/bindery/etc/prometheus/alerts.yaml");
    List<String> nodes =
        GuideMachines.NODES.stream()
            .map(node -> "[" + GuideMachines.queryAddress(node) + "]:5472")
            .toList();
    return PrometheusProcess.start(
        directory,
        Files.writeString(directory.resolve("alerts.yaml"), rules),
        Map.of("bindery", nodes));
  }

  private void upgradeAndRollBack() throws Exception {
    check("installed", 11);
    String addYes = "sed -i 's/^ExecStart=.*/& --yes/' " + ReleasedSite.IMPORT_SERVICE;
    machines.get("admin").runChecked(addYes + " && systemctl daemon-reload");
    check("prepared", 11);

    upgradeNodes();
    check("nodes upgraded", 11);
    upgradeFeedersAndRelay();
    check("all upgraded", 11);

    rollBack();
    check("rolled back", 11);
  }

  private void upgradeAndFinalize() throws Exception {
    upgradeNodes();
    assertThat(operate(block("cluster", 1).commands())).endsWith("now at level 12\n");
    check("finalized", 12);
    upgradeFeedersAndRelay();
    for (SystemdContainer node : machines.nodes()) {
      node.runChecked("rm /etc/profile.d/bindery.sh");
    }
    assertThat(machines.get("n1").runChecked("bash --login -c 'bindery health'"))
        .containsPattern("(n[123] +\\S+ +healthy .*\n){3}");
    check("all upgraded again", 12);
  }

  // Steps 1 to 3.
  private void upgradeNodes() {
    for (SystemdContainer node : machines.nodes()) {
      String check = "cd new && . /etc/profile.d/bindery.sh\n" + block("stopped", 0).commands();
      assertThat(node.runChecked(check)).endsWith("OK\n").doesNotContain("Warning");
    }
    DocCommands.Step backup = block("cluster", 0);
    backup.assertOutput(operate(backup.commands()));
    for (String node : GuideMachines.NODES) {
      install(node, "cd new\n" + block("package", 0).commands());
      awaitNode(node, NEW);
    }
    install("admin", "cd new\n" + block("package", 0).commands());
  }

  // Steps 5 and 6.
  private void upgradeFeedersAndRelay() {
    for (String kea : ReleasedSite.KEAS) {
      install(kea, "cd new\n" + block("package", 0).commands());
      awaitSources();
    }
    install("relay", "cd new\n" + block("relay", 0).commands());
    customers.awaitHostRoute(true);
  }

  private void rollBack() {
    install("relay", block("downgrade", 0).commands());
    customers.awaitHostRoute(false);
    for (String kea : ReleasedSite.KEAS) {
      install(kea, block("downgrade", 1).commands());
      awaitSources();
    }
    install("admin", block("downgrade", 1).commands());
    for (String node : GuideMachines.NODES) {
      install(node, block("downgrade", 1).commands());
      awaitNode(node, OLD);
    }
  }

  private DocCommands.Step block(String target, int index) {
    return manual.stream().filter(step -> step.target().equals(target)).toList().get(index);
  }

  private String operate(String commands) {
    return machines.get("admin").runChecked("cd ~/edge-north && . ./alice.env\n" + commands);
  }

  private SystemdContainer.CommandResult tryCommand(String command) {
    return machines.get("admin").run(". ~/edge-north/alice.env\n" + command);
  }

  private void install(String host, String commands) {
    System.out.println(machines.get(host).runChecked(commands));
  }

  private static void eventually(ThrowingRunnable assertion) {
    await().atMost(TIMEOUT).pollInterval(Duration.ofSeconds(1)).untilAsserted(assertion);
  }

  private void awaitNode(String node, String version) {
    int column = GuideMachines.NODES.indexOf(node);
    eventually(
        () ->
            assertThat(tryCommand("bindery status").output())
                .containsPattern("(?m)^state( +healthy){3}")
                .containsPattern("(?m)^version( +\\S+){%d} +%s".formatted(column, version)));
  }

  private void awaitSources() {
    eventually(
        () -> {
          SystemdContainer.CommandResult list = tryCommand("bindery source list");
          assertThat(list.exit()).as(list.output()).isZero();
          assertThat(list.output()).contains("pair-1", "pair-2").doesNotContain("Warning");
        });
  }

  private String awaitHealth() {
    String health = "bindery health --fail-on-route-risk";
    return await()
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofSeconds(1))
        .until(
            () -> tryCommand(health),
            result -> result.exit() == 0 && !result.output().contains("Warning"))
        .output();
  }

  // Runs the nightly jobs, and checks the routes, the data and the warnings.
  private void check(String stage, int level) throws Exception {
    customers.runNightlyImport();
    machines
        .get("admin")
        .runChecked("systemctl is-active bindery-backup.timer && systemctl restart bindery-backup");
    customers.checkRoutes();
    awaitSources();
    NOTE.matcher(awaitHealth())
        .results()
        .forEach(note -> expectAnnounced(note.group(1), note.group()));
    assertThat(operate("bindery hash && bindery status")).containsPattern("(?m)^level +" + level);
    for (String host : HOSTS) {
      for (String line : newWarnings(host)) {
        expectAnnounced(nameOf(line), stage + ": " + host + ": " + line);
      }
    }
    System.out.println("stage: " + stage);
  }

  private void expectAnnounced(String name, String text) {
    System.out.println(text);
    if (!announced.contains("`" + name + "`")) {
      unannounced.add(text);
    }
  }

  // Returns the warnings and errors that a host's journal has got since the last call.
  private List<String> newWarnings(String host) {
    return machines
        .get(host)
        .runChecked("journalctl -q -o cat -p warning -u 'bindery*' --cursor-file journal.cursor")
        .lines()
        .filter(line -> !IGNORED_LINE.matcher(line).find())
        .toList();
  }

  private static String nameOf(String line) {
    Matcher parts = LOG_LINE.matcher(line);
    return parts.find() ? Objects.requireNonNullElse(parts.group(2), parts.group(1)) : line;
  }
}

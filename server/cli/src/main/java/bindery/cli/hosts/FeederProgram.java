package bindery.cli.hosts;

import bindery.cli.cert.CertificateKeeper;
import bindery.cli.feed.FeedDhcpdCommand;
import bindery.cli.feed.FeedKeaCsvCommand;
import bindery.cli.feed.FeedKeaHaCommand;
import bindery.command.Invocation;
import bindery.model.HostPort;
import bindery.tls.CertificatePrincipal;
import bindery.tls.Role;
import bindery.tls.TlsFiles;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine;

/**
 * Describes the feeder of one source on one host. It gets the source's own environment file, so the
 * package's file stays unchanged.
 *
 * @param user empty for the user of the packaged service
 * @param metrics where Prometheus reaches the feeder, if it serves metrics
 */
record FeederProgram(
    String host,
    String source,
    Kind kind,
    String certificateName,
    EnvironmentFile environment,
    String user,
    Optional<HostPort> metrics)
    implements Program {
  private static final String HTTP = "BINDERY_HTTP";
  private static final String FEEDER = "BINDERY_FEEDER";

  /** The packaged feeder services. */
  enum Kind {
    KEA_CSV("kea-csv", "kea", "docs/kea.md#feed-from-the-lease-file"),
    KEA_HA("kea-ha", "kea", "docs/kea.md"),
    DHCPD("dhcpd", "dhcpd", "docs/reference/servers.md");

    private final String text;
    private final String server;
    private final String manual;

    Kind(String text, String server, String manual) {
      this.text = text;
      this.server = server;
      this.manual = manual;
    }

    CommandLine command(Invocation invocation) {
      return switch (this) {
        case KEA_CSV -> new CommandLine(new FeedKeaCsvCommand(invocation));
        case KEA_HA -> new CommandLine(new FeedKeaHaCommand(invocation));
        case DHCPD -> new CommandLine(new FeedDhcpdCommand(invocation));
      };
    }
  }

  static List<FeederProgram> readAll(DescriptionValue sources, List<NodeProgram> nodes) {
    List<FeederProgram> feeders = new ArrayList<>();
    sources
        .entries()
        .forEach(
            (name, value) -> {
              DescriptionValue source = value.section("hosts", "feeder", "settings", "user");
              Map<String, DescriptionValue> hosts = source.get("hosts").entries();
              if (hosts.isEmpty()) {
                source
                    .get("hosts")
                    .reject("the hosts that run its DHCPv6 servers, such as [ kea1 ]");
              }
              hosts.forEach(
                  (host, entry) ->
                      feeders.add(
                          read(
                              sources.checkName(name),
                              source,
                              source.get("hosts").checkName(host),
                              entry.section("certificate", "settings", "user"),
                              hosts.size() > 1,
                              nodes)));
            });
    return feeders;
  }

  private static FeederProgram read(
      String sourceName,
      DescriptionValue source,
      String hostName,
      DescriptionValue host,
      boolean isShared,
      List<NodeProgram> nodes) {
    Kind kind = readKind(source.get("feeder"), isShared ? Kind.KEA_HA : Kind.KEA_CSV);
    boolean isNode = nodes.stream().anyMatch(node -> node.host().equals(hostName));
    String certificate = host.get("certificate").name(isNode ? hostName + "-feeder" : hostName);
    EnvironmentFile environment = new EnvironmentFile(nodes, Program.defaultTlsFiles(certificate));
    if (isShared) {
      environment.set(FEEDER, certificate);
    }
    environment.setAll(source.get("settings"), kind::command);
    environment.setAll(host.get("settings"), kind::command);
    return new FeederProgram(
        hostName,
        sourceName,
        kind,
        certificate,
        environment,
        host.get("user").name(source.get("user").name("")),
        environment.find(HTTP).flatMap(listen -> readMetrics(listen, hostName, source)));
  }

  private static Kind readKind(DescriptionValue value, Kind defaultKind) {
    Optional<Kind> kind =
        Arrays.stream(Kind.values())
            .filter(each -> each.text.equals(value.node().asText()))
            .findFirst();
    if (kind.isEmpty() && !value.isAbsent()) {
      value.reject("kea-csv, kea-ha or dhcpd");
    }
    return kind.orElse(defaultKind);
  }

  private static Optional<HostPort> readMetrics(String text, String host, DescriptionValue source) {
    try {
      HostPort listen = HostPort.parse(text);
      boolean isAnyAddress = Set.of("::", "0.0.0.0").contains(listen.host());
      return Optional.of(isAnyAddress ? new HostPort(host, listen.port()) : listen);
    } catch (IllegalArgumentException e) {
      source.addProblem(HTTP + ": " + e.getMessage());
      return Optional.empty();
    }
  }

  @Override
  public CertificateKeeper.Request certificate() {
    return new CertificateKeeper.Request(
        new CertificatePrincipal(Role.FEEDER, certificateName, Set.of(source)), List.of());
  }

  @Override
  public TlsFiles tlsFiles() {
    return environment.tlsFiles();
  }

  private String service() {
    return "bindery-" + kind.text + "@" + source;
  }

  private Path file() {
    return Path.of("/etc/default/bindery-" + kind.server + "-" + source);
  }

  // Both Kea feeders read the same file, so only this line shows a switch between them.
  private String serviceLine() {
    return "# Service: " + service() + "\n";
  }

  @Override
  public Map<Path, String> configuration() {
    Map<Path, String> files = new HashMap<>(Map.of(file(), serviceLine() + environment.format("")));
    if (!user.isEmpty()) {
      files.putAll(UnitDropIn.user(service(), user));
    }
    return files;
  }

  @Override
  public List<String> firstSteps(boolean isNewCluster) {
    return List.of(
        "Configure the DHCPv6 server: " + kind.manual,
        "Start the feeder: systemctl enable --now " + service());
  }

  @Override
  public List<String> changeSteps(Map<Path, String> previous) {
    String restart = "Restart the feeder: " + UnitDropIn.restartCommand(service());
    if (previous.isEmpty()) {
      return List.of(restart);
    }
    String before = previous.getOrDefault(file(), "");
    if (before.startsWith(serviceLine())) {
      return feederName(before).equals(feederName(environment.format("")))
          ? List.of(restart)
          : List.of(
              restart,
              "The feeder has a new name. Remove the previous one, or the nodes warn: bindery source remove-feeder %s %s"
                  .formatted(source, feederName(before)));
    }
    List<String> steps = new ArrayList<>(firstSteps(false));
    if (previous.containsKey(file())) {
      steps.add("Remove the previous feeder: docs/kea.md#switch-to-the-other-feeder");
    }
    return steps;
  }

  /** Returns the name under which the cluster knows the feeder with this environment file. */
  private String feederName(String text) {
    return text.lines()
        .filter(line -> line.startsWith(FEEDER + "="))
        .map(line -> line.substring(FEEDER.length() + 1))
        .filter(name -> !name.isEmpty())
        .findFirst()
        .orElse(kind.text);
  }
}

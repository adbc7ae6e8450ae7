package bindery.cli.hosts;

import bindery.cli.cert.CertificateKeeper;
import bindery.model.HostPort;
import bindery.node.config.LeasequerySettings;
import bindery.node.config.NodeSettings;
import bindery.tls.CertificatePrincipal;
import bindery.tls.Role;
import bindery.tls.TlsFiles;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Describes the operator's connection settings, and the scrape file for Prometheus. */
record OperatorProgram(
    String host,
    String operator,
    AdminFiles files,
    List<NodeProgram> nodes,
    List<FeederProgram> feeders)
    implements Program {
  private static final String ENVIRONMENT = ".env";
  private static final String SCRAPE_FILE = "-prometheus.yaml";

  @Override
  public CertificateKeeper.Request certificate() {
    return new CertificateKeeper.Request(
        new CertificatePrincipal(Role.OPERATOR, operator, Set.of()), List.of());
  }

  @Override
  public TlsFiles tlsFiles() {
    return files.tlsFiles(operator);
  }

  @Override
  public Map<Path, String> configuration() {
    EnvironmentFile environment = new EnvironmentFile(nodes, tlsFiles());
    environment.set("BINDERY_QUERY_SERVER", NodeProgram.servers(nodes, LeasequerySettings.LISTEN));
    return Map.of(
        files.file(ENVIRONMENT),
        environment.format("export "),
        files.file(SCRAPE_FILE),
        scrapeFile());
  }

  // The alert rules use these job names.
  private String scrapeFile() {
    StringBuilder text = new StringBuilder(HEADER + "scrape_configs:\n" + job("bindery"));
    nodes.forEach(node -> text.append(target(node.endpoint(NodeSettings.HTTP_LISTEN))));
    List<FeederProgram> scraped =
        feeders.stream().filter(feeder -> feeder.metrics().isPresent()).toList();
    if (!scraped.isEmpty()) {
      text.append(job("bindery-kea"));
    }
    for (FeederProgram feeder : scraped) {
      text.append(target(feeder.metrics().orElseThrow()))
          .append("        labels: { source: \"" + feeder.source() + "\" }\n");
    }
    return text.toString();
  }

  private static String job(String name) {
    return "  - job_name: " + name + "\n    static_configs:\n";
  }

  private static String target(HostPort endpoint) {
    return "      - targets: [ \"" + endpoint + "\" ]\n";
  }

  @Override
  public List<String> firstSteps(boolean isNewCluster) {
    return List.of(
        "Load the operator's settings: . " + files.file(ENVIRONMENT),
        "Give %s to Prometheus: docs/monitor.md#set-up-alerts".formatted(files.file(SCRAPE_FILE)));
  }

  @Override
  public List<String> changeSteps(Map<Path, String> previous) {
    return firstSteps(false);
  }
}

package bindery.cli.hosts;

import bindery.cli.cert.CertificateKeeper;
import bindery.command.CommandException;
import bindery.command.ExitCode;
import bindery.node.config.ConfigException;
import bindery.node.config.ConfigProblems;
import bindery.node.config.YamlFile;
import bindery.tls.CertificatePrincipal;
import bindery.tls.Role;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Holds the validated description of a cluster, as the programs of its hosts.
 *
 * @param certificates the certificates of all programs, by name
 * @param warnings about options that are allowed but not recommended
 */
record ClusterDescription(
    String cluster,
    List<Program> programs,
    Map<String, CertificateKeeper.Request> certificates,
    List<String> warnings) {

  /** Reads the file, or throws with all its errors. */
  static ClusterDescription read(Path file) throws CommandException {
    ConfigProblems problems = new ConfigProblems();
    DescriptionValue root;
    try {
      root = new DescriptionValue(YamlFile.read(file).root(), file, "", problems);
    } catch (ConfigException e) {
      throw new CommandException(ExitCode.USAGE, e.problems());
    }
    if (!root.node().isObject()) {
      throw new CommandException(
          ExitCode.USAGE,
          file + ": expected KEY: VALUE lines; bindery hosts --help has an example");
    }
    root =
        root.section(
            "cluster", "nodes", "sources", "routers", "retain-history", "admin", "options");
    DescriptionValue admin = root.get("admin").section("address", "host", "operator", "backup");
    List<NodeProgram> nodes = NodeProgram.readAll(root, admin.get("address"));
    List<FeederProgram> feeders = FeederProgram.readAll(root.get("sources"), nodes);
    String adminHost = admin.get("host").name("admin");
    AdminFiles adminFiles =
        new AdminFiles(nodes.isEmpty() ? "bindery" : nodes.get(0).config().identity().cluster());
    String operator = admin.get("operator").name(adminFiles.certificateName("operator"));

    List<Program> programs = new ArrayList<>(nodes);
    programs.addAll(feeders);
    programs.add(new OperatorProgram(adminHost, operator, adminFiles, nodes, feeders));
    programs.add(BackupProgram.read(adminHost, admin.get("backup"), adminFiles, nodes));
    Map<String, CertificateKeeper.Request> certificates = mergeCertificates(programs, root);
    if (!problems.list().isEmpty()) {
      // An option for all nodes is reported by each of them.
      throw new CommandException(ExitCode.USAGE, problems.list().stream().distinct().toList());
    }
    return new ClusterDescription(
        adminFiles.cluster(),
        programs,
        certificates,
        nodes.stream()
            .flatMap(node -> node.config().optionWarnings().stream())
            .distinct()
            .toList());
  }

  // The feeders of one host can share a certificate. No other programs can.
  private static Map<String, CertificateKeeper.Request> mergeCertificates(
      List<Program> programs, DescriptionValue root) {
    Map<String, CertificateKeeper.Request> requests = new LinkedHashMap<>();
    Map<String, String> hosts = new HashMap<>();
    for (Program program : programs) {
      CertificatePrincipal principal = program.certificate().principal();
      String name = principal.name();
      hosts.putIfAbsent(name, program.host());
      CertificateKeeper.Request first = requests.putIfAbsent(name, program.certificate());
      if (first == null) {
        continue;
      }
      if (first.principal().role() != Role.FEEDER
          || principal.role() != Role.FEEDER
          || !program.host().equals(hosts.get(name))) {
        root.addProblem(
            "the %s on %s and the %s on %s both have the certificate %s (expected another name for one of them)"
                .formatted(
                    first.principal().role().text(),
                    hosts.get(name),
                    principal.role().text(),
                    program.host(),
                    name));
        continue;
      }
      Set<String> sources = new HashSet<>(first.principal().sources());
      sources.addAll(principal.sources());
      requests.put(
          name,
          new CertificateKeeper.Request(
              new CertificatePrincipal(Role.FEEDER, name, sources), List.of()));
    }
    return requests;
  }

  /** Returns the programs of each host, in the order of the file. */
  Map<String, List<Program>> hosts() {
    Map<String, List<Program>> hosts = new LinkedHashMap<>();
    programs.forEach(each -> hosts.computeIfAbsent(each.host(), h -> new ArrayList<>()).add(each));
    return hosts;
  }
}

package bindery.cli.hosts;

import bindery.base.ShellWord;
import bindery.cli.cert.CertificateKeeper;
import bindery.model.HostPort;
import bindery.node.config.ConfigException;
import bindery.node.config.ConfigFileBuilder;
import bindery.node.config.LeasequerySettings;
import bindery.node.config.NodeConfig;
import bindery.node.config.NodeSettings;
import bindery.node.config.Setting;
import bindery.node.config.TlsSettings;
import bindery.tls.CertificatePrincipal;
import bindery.tls.Role;
import bindery.tls.TlsFiles;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import com.google.common.net.InetAddresses;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Describes a node. Its host has the node's name.
 *
 * @param address the IP address or DNS name at which other hosts reach it
 * @param names further hosts for its certificate
 */
record NodeProgram(String host, String address, List<String> names, NodeConfig config, String yaml)
    implements Program {
  private static final Path FILE = Path.of("/etc/bindery/bindery.yaml");
  private static final Path DATA = Path.of("/var/lib/bindery");
  private static final String UNIT = "bindery";
  private static final List<Setting<Path>> PATHS =
      List.of(
          NodeSettings.DATA, TlsSettings.CA, TlsSettings.CERT, TlsSettings.KEY, TlsSettings.CRL);

  /** A node's options, while the other members' Raft ports are not known yet. */
  private record Draft(
      String name, String address, DescriptionValue node, ConfigFileBuilder options) {
    Optional<NodeConfig> validate() {
      try {
        return Optional.of(options.build());
      } catch (ConfigException e) {
        for (String problem : e.problems()) {
          // A problem with an option's default names no file.
          boolean hasOrigin = problem.startsWith(node.file() + ": ");
          node.problems().add(hasOrigin ? problem : node.origin() + ": " + problem);
        }
        return Optional.empty();
      }
    }
  }

  /** Returns the valid nodes. */
  static List<NodeProgram> readAll(DescriptionValue root, DescriptionValue adminAddress) {
    Map<String, DescriptionValue> entries = root.get("nodes").entries();
    if (entries.isEmpty()) {
      root.get("nodes").reject("each node's name and address, such as { n1: 10.0.0.1 }");
    }
    if (root.get("cluster").isAbsent()) {
      root.get("cluster").reject("the cluster's name, such as edge-north");
    }
    Map<String, String> members = new LinkedHashMap<>();
    List<Draft> drafts = new ArrayList<>();
    for (Map.Entry<String, DescriptionValue> entry : entries.entrySet()) {
      String name = root.get("nodes").checkName(entry.getKey());
      Optional<Draft> draft = draft(root, name, entry.getValue(), adminAddress);
      Optional<NodeConfig> config = draft.flatMap(Draft::validate);
      if (config.isPresent()) {
        int port = HostPort.parse(config.get().identity().listen()).port();
        members.put(name, new HostPort(draft.orElseThrow().address(), port).toString());
        drafts.add(draft.orElseThrow());
      }
    }
    List<NodeProgram> nodes = new ArrayList<>();
    for (Draft draft : drafts) {
      if (draft.options().get(NodeSettings.MEMBERS).isMissingNode()) {
        draft.options().set(NodeSettings.MEMBERS, members, root.get("nodes").origin());
      }
      List<String> names = draft.node().get("names").hosts();
      String yaml = draft.options().toYaml();
      draft
          .validate()
          .ifPresent(
              config ->
                  nodes.add(new NodeProgram(draft.name(), draft.address(), names, config, yaml)));
    }
    return nodes;
  }

  private static Optional<Draft> draft(
      DescriptionValue root, String name, DescriptionValue value, DescriptionValue adminAddress) {
    DescriptionValue node = value.section("address", "names", "options");
    Optional<String> address = node.get("address").host();
    if (address.isEmpty() || !CertificateKeeper.isName(name)) {
      return Optional.empty();
    }
    ConfigFileBuilder options = new ConfigFileBuilder();
    setDefaults(options, name, address.get(), node.origin());
    options.set(NodeSettings.FEED_RETAIN_HISTORY, root.get("retain-history").node(), root.origin());
    for (DescriptionValue layer : List.of(root.get("options"), node.get("options"))) {
      options.setAll(layer.node(), layer.origin());
      // The certificates have both names.
      for (Setting<String> setting : List.of(NodeSettings.CLUSTER, NodeSettings.NODE)) {
        if (layer.node().has(setting.key())) {
          layer.addProblem(
              setting.key() + " cannot be set here (expected the names in cluster and nodes)");
        }
      }
    }
    options.set(NodeSettings.CLUSTER, root.get("cluster").node(), root.origin());
    options.set(NodeSettings.NODE, name, root.get("nodes").origin());
    for (Setting<Path> setting : PATHS) {
      var unused = node.absolutePath(setting.key(), options.get(setting).asText());
    }
    setRequestors(options, root.get("routers"), adminAddress);
    return Optional.of(new Draft(name, address.get(), node, options));
  }

  private static void setDefaults(
      ConfigFileBuilder options, String name, String address, String origin) {
    TlsFiles tls = Program.defaultTlsFiles(name);
    options.set(NodeSettings.DATA, DATA.toString(), origin);
    options.set(TlsSettings.CA, tls.ca().toString(), origin);
    options.set(TlsSettings.CERT, tls.certificate().toString(), origin);
    options.set(TlsSettings.KEY, tls.key().toString(), origin);
    options.set(TlsSettings.CRL, TLS_DIRECTORY.resolve("ca.crl").toString(), origin);
    options.set(NodeSettings.API_LISTEN, "[::]:5470", origin);
    options.set(NodeSettings.HTTP_LISTEN, "[::]:5472", origin);
    if (!InetAddresses.isInetAddress(address)) {
      // Debian resolves a host's own name to a loopback address. And this command needs no DNS.
      options.set(NodeSettings.RAFT_LISTEN, "[::]:5471", origin);
    }
  }

  // The option adds to the routers, so that setting it for one node cannot lock them out.
  private static void setRequestors(
      ConfigFileBuilder options, DescriptionValue routers, DescriptionValue adminAddress) {
    JsonNode option = options.get(LeasequerySettings.REQUESTORS);
    List<JsonNode> requestors = new ArrayList<>(routers.items());
    if (!option.isMissingNode()) {
      requestors.addAll(routers.with(option).items());
    }
    Set<String> listed =
        requestors.stream()
            .map(entry -> entry.path("from").asText(entry.asText()))
            .collect(Collectors.toSet());
    Stream.concat(readAdminAddresses(adminAddress).stream(), Stream.of("::1", "127.0.0.1"))
        .distinct()
        .filter(address -> !listed.contains(address))
        .forEach(address -> requestors.add(TextNode.valueOf(address)));
    options.set(LeasequerySettings.REQUESTORS, requestors, routers.origin());
  }

  private static List<String> readAdminAddresses(DescriptionValue value) {
    List<String> addresses = value.items().stream().map(JsonNode::asText).toList();
    if (addresses.stream().allMatch(InetAddresses::isInetAddress)) {
      return addresses;
    }
    value.reject("the IP address from which the operator queries, such as 10.0.0.9");
    return List.of();
  }

  /** Returns where other hosts reach one of the node's ports. */
  HostPort endpoint(Setting<InetSocketAddress> setting) {
    InetSocketAddress listener = config.get(setting);
    return new HostPort(
        listener.getAddress().isAnyLocalAddress()
            ? address
            : InetAddresses.toAddrString(listener.getAddress()),
        listener.getPort());
  }

  /** Returns one port of all nodes, as a list for {@code --server}. */
  static String servers(List<NodeProgram> nodes, Setting<InetSocketAddress> setting) {
    return nodes.stream()
        .map(node -> node.endpoint(setting).toString())
        .collect(Collectors.joining(","));
  }

  @Override
  public CertificateKeeper.Request certificate() {
    List<String> addresses = new ArrayList<>(List.of(address));
    addresses.add(endpoint(NodeSettings.API_LISTEN).host());
    addresses.addAll(names);
    return new CertificateKeeper.Request(
        new CertificatePrincipal(Role.NODE, host, Set.of()),
        addresses.stream().filter(CertificateKeeper::isHost).toList());
  }

  @Override
  public TlsFiles tlsFiles() {
    return config.tls().orElseThrow();
  }

  @Override
  public Map<Path, String> configuration() {
    Map<Path, String> files = new HashMap<>(Map.of(FILE, HEADER + yaml));
    if (!data(config).startsWith(DATA)) {
      files.putAll(UnitDropIn.directory(UNIT, "data", data(config)));
    }
    return files;
  }

  private static Path data(NodeConfig config) {
    return config.identity().dataDirectory();
  }

  private String memberAddress(NodeConfig config) {
    return config.find(NodeSettings.MEMBERS).orElse(Map.of()).getOrDefault(host, "");
  }

  @Override
  public List<String> firstSteps(boolean isNewCluster) {
    List<String> steps = new ArrayList<>();
    if (!data(config).startsWith(DATA)) {
      steps.add("Mount the disk of %s, and make bindery its owner.".formatted(data(config)));
    }
    if (isNewCluster) {
      steps.add("For a new cluster, run there: bindery node --init --config " + FILE);
    }
    steps.add("Start the node: systemctl enable --now bindery");
    if (!isNewCluster && config.identity().members().size() > 1) {
      steps.add(
          "Add it to the running cluster: bindery member add %1$s %2$s && bindery member promote %1$s"
              .formatted(host, ShellWord.quote(memberAddress(config))));
    }
    return steps;
  }

  @Override
  public List<String> changeSteps(Map<Path, String> previous) throws IOException {
    List<String> restart =
        List.of(
            "Restart the node, while the others are healthy: " + UnitDropIn.restartCommand(UNIT));
    String previousYaml = previous.get(FILE);
    if (previousYaml == null) {
      return restart;
    }
    NodeConfig before;
    try {
      before = ConfigFileBuilder.parse(previousYaml);
    } catch (ConfigException e) {
      return restart; // another version has written it
    }
    if (!memberAddress(before).equals(memberAddress(config))) {
      return List.of(
          "Do not unpack it yet if the node has ever run: the cluster has stored its previous address, %s. See docs/maintain.md#change-a-nodes-address"
              .formatted(memberAddress(before)));
    }
    if (!data(before).equals(data(config))) {
      return List.of(
          "Unless the node already uses the new directory, stop it, and move its data from %s to %s. Make bindery the owner."
              .formatted(data(before), data(config)),
          restart.get(0));
    }
    List<String> steps = new ArrayList<>();
    if (!before.feed().equals(config.feed())) {
      steps.add(
          "A running cluster keeps its retention and limits. Change them with: bindery settings set");
    }
    steps.addAll(before.needsRestartFor(config) ? restart : List.of("The node needs no restart."));
    return steps;
  }
}

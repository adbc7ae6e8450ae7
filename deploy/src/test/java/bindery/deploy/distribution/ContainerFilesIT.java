package bindery.deploy.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.deploy.testbed.PackageInstaller;
import bindery.deploy.testbed.PackagedProgram;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.JacksonAnnotationIntrospector;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.LabelSelector;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Validates the Containerfile, the Compose file and the Kubernetes manifest. The packaged program
 * checks the node configurations, and the Kubernetes API types check the objects.
 */
@Tag("main-path")
final class ContainerFilesIT {
  private static final String TLS = "/etc/bindery/tls";
  private static final String POD_CONFIG = "kubernetes/config/bindery.yaml";
  private static final long TIMEOUT_SECONDS = 60;
  private static final Pattern VARIABLE = Pattern.compile("BINDERY_[A-Z_]+");
  private static final Pattern PORT = Pattern.compile(":(\\d+)\"?$");
  private static final int GRACE_SECONDS = 120; // as in the Debian systemd unit
  private static final int RAFT_PORT = 5471;
  private static final Set<String> PORTS = Set.of("547", "5470", "5471", "5472", "5473");

  private static final Map<String, Class<? extends HasMetadata>> KINDS =
      Map.of(
          "Service", Service.class,
          "PodDisruptionBudget", PodDisruptionBudget.class,
          "StatefulSet", StatefulSet.class);

  /** Declares the fields of networking.k8s.io/v1 that the manifest's policy may use. */
  record NetworkPolicy(String apiVersion, String kind, ObjectMeta metadata, Spec spec) {
    record Spec(LabelSelector podSelector, List<String> policyTypes, List<Rule> ingress) {}

    /** Admits the peers to the ports. Without peers, it admits every address. */
    record Rule(@Nullable List<Peer> from, List<PortRange> ports) {
      boolean admits(String protocol, int port) {
        return ports.stream().anyMatch(range -> range.contains(protocol, port));
      }
    }

    record Peer(LabelSelector podSelector) {}

    /** Covers all ports of the protocol if {@code port} is absent. */
    record PortRange(String protocol, @Nullable Integer port, @Nullable Integer endPort) {
      boolean contains(String otherProtocol, int number) {
        return protocol.equals(otherProtocol)
            && (port == null || (port <= number && number <= (endPort == null ? port : endPort)));
      }
    }
  }

  @TempDir private static Path directory = Path.of("");

  private static PackagedProgram program;
  private static Path tls;
  private static String version;
  private static List<JsonNode> objects;
  private static JsonNode compose;
  private static String containerfile;

  @BeforeAll
  static void loadFiles() throws Exception {
    program = PackagedProgram.unpack(directory);
    tls = directory.resolve("tls");
    program.runSuccessfully("cert", "ca", "--cluster", "edge-north", "--dir", tls.toString());
    String tar = PackageInstaller.builtTar().getFileName().toString();
    version = tar.replaceAll("^bindery-|\\.tar\\.gz$", "");
    objects = readYamlDocuments("kubernetes/bindery.yaml");
    compose = readYamlDocuments("container/compose.yaml").get(0);
    containerfile = Files.readString(program.home().resolve("container/Containerfile"));
  }

  private static List<JsonNode> readYamlDocuments(String file) throws IOException {
    ObjectMapper mapper = new ObjectMapper(new YAMLFactory());
    try (var values =
        mapper
            .readerFor(JsonNode.class)
            .<JsonNode>readValues(program.home().resolve(file).toFile())) {
      return values.readAll();
    }
  }

  private static JsonNode objectOfKind(String kind) {
    List<JsonNode> found =
        objects.stream().filter(object -> object.get("kind").asText().equals(kind)).toList();
    assertThat(found).hasSize(1);
    return found.get(0);
  }

  private static JsonNode container() {
    return objectOfKind("StatefulSet").at("/spec/template/spec/containers/0");
  }

  private static <T> Set<T> mapToSet(JsonNode list, Function<JsonNode, T> mapper) {
    return StreamSupport.stream(list.spliterator(), false)
        .map(mapper)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  // Runs "node --check" with this environment and the TLS files in the test's directory. The member
  // host names do not resolve here, as on a first start.
  private static void assertConfigValid(
      String node, Map<String, String> environment, String... flags) throws Exception {
    program.runSuccessfully("cert", "node", node, "--dir", tls.toString());
    Map<String, String> variables = new HashMap<>();
    environment.forEach((name, value) -> variables.put(name, value.replace(TLS, tls.toString())));
    List<String> arguments = new ArrayList<>(List.of("node", "--check"));
    arguments.addAll(List.of(flags));
    Path log = directory.resolve(node + ".log");
    int exitCode =
        program
            .start(log, variables, arguments.toArray(new String[0]))
            .awaitExit(Duration.ofSeconds(TIMEOUT_SECONDS));
    List<String> output = new ArrayList<>(Files.readAllLines(log));
    assertThat(exitCode).as(output.toString()).isZero();
    assertThat(output.remove("OK")).isTrue();
    int config = arguments.indexOf("--config");
    assertThat(output.remove(0))
        .contains(
            config < 0
                ? "checking only the flags"
                : "checking " + arguments.get(config + 1) + ", the flags");
    assertThat(output).allMatch(line -> line.startsWith("Warning: members: "));
  }

  @Test
  void compose_eachNodeEnvironment_isValidConfig() throws Exception {
    assertThat(compose.get("services")).hasSize(3);
    for (String name : List.of("n1", "n2", "n3")) {
      Map<String, String> environment = new HashMap<>();
      compose
          .get("x-environment")
          .properties()
          .forEach(entry -> environment.put(entry.getKey(), entry.getValue().asText()));
      JsonNode service = compose.get("services").get(name);
      environment.put("BINDERY_NODE", service.at("/environment/BINDERY_NODE").asText());
      assertThat(service.get("hostname").asText()).isEqualTo(name);
      for (JsonNode volume : service.get("volumes")) {
        String[] parts = volume.asText().split(":", 3);
        if (parts[0].startsWith("./tls/")) {
          environment.replaceAll(
              (key, value) -> value.equals(parts[1]) ? TLS + parts[0].substring(5) : value);
        }
      }
      assertConfigValid(name, environment);
      for (JsonNode port : service.get("ports")) {
        assertThat(PORTS).contains(port.asText().replaceAll(".*:", ""));
      }
    }
  }

  @Test
  void compose_allowedRequestors_includeComposeNetwork() {
    assertThat(compose.at("/x-environment/BINDERY_LEASEQUERY_REQUESTORS").asText().split(",", -1))
        .contains(compose.at("/networks/default/ipam/config/0/subnet").asText());
  }

  @Test
  void compose_ports_arePublishedOnlyOnLoopback() {
    for (JsonNode service : compose.get("services")) {
      assertThat(mapToSet(service.get("ports"), JsonNode::asText))
          .isNotEmpty()
          .allMatch(port -> port.startsWith("127.0.0.1:"));
    }
  }

  @Test
  void kubernetes_update_leavesRestartsToTheDisruptionBudget() {
    assertThat(objectOfKind("StatefulSet").at("/spec/updateStrategy/type").asText())
        .isEqualTo("OnDelete");
    JsonNode budget = objectOfKind("PodDisruptionBudget").get("spec");
    assertThat(budget.get("maxUnavailable").asInt()).isEqualTo(1);
    assertThat(budget.get("selector")).isEqualTo(objectOfKind("StatefulSet").at("/spec/selector"));
  }

  // Kubernetes refuses a change of these fields, and pods with another data path would start empty.
  @Test
  void kubernetes_immutableFieldsAndDataPath_areAsReleased() throws IOException {
    String released =
        """
        serviceName: bindery
        podManagementPolicy: Parallel
        selector: { matchLabels: { app.kubernetes.io/name: bindery } }
        volumeClaimTemplates:
          - metadata: { name: data }
            spec: { accessModes: [ ReadWriteOnce ], resources: { requests: { storage: 20Gi } } }
        """;
    ObjectMapper yaml = new ObjectMapper(new YAMLFactory());
    assertThat(objectOfKind("StatefulSet").get("spec").properties())
        .containsAll(yaml.readTree(released).properties());
    assertThat(container().get("volumeMounts"))
        .contains(yaml.readTree("{ name: data, mountPath: /var/lib/bindery }"));
    assertThat(containerfile).contains("ENV BINDERY_DATA=/var/lib/bindery\n");
  }

  // Running pods reload the requestors, so a sample list would refuse the operator's routers.
  @Test
  void kubernetes_manifest_usesTheConfigMapWithoutDefiningIt() {
    assertThat(objects).noneMatch(object -> object.get("kind").asText().equals("ConfigMap"));
    JsonNode volumes = objectOfKind("StatefulSet").at("/spec/template/spec/volumes");
    assertThat(volumes.findPath("configMap").path("name").asText()).isEqualTo("bindery");
  }

  @Test
  void kubernetes_eachPodConfig_isValid() throws Exception {
    JsonNode set = objectOfKind("StatefulSet").get("spec");
    Path config = program.home().resolve(POD_CONFIG);
    String name = objectOfKind("StatefulSet").at("/metadata/name").asText();
    int replicas = set.get("replicas").asInt();
    assertThat(replicas).isEqualTo(3);
    for (int pod = 0; pod < replicas; pod++) {
      String node = name + "-" + pod;
      Map<String, String> environment = new HashMap<>();
      for (JsonNode variable : container().get("env")) {
        JsonNode value = variable.get("value"); // no value means the pod name
        environment.put(
            variable.get("name").asText(),
            value == null ? node : value.asText().replace("$(BINDERY_NODE)", node));
      }
      assertConfigValid(node, environment, "--config", config.toString());
    }
  }

  @Test
  void kubernetes_everyField_existsInApi() throws Exception {
    ObjectMapper strict =
        new ObjectMapper().enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);
    strict.setAnnotationIntrospector(
        new JacksonAnnotationIntrospector() {
          @Override
          public Boolean hasAnySetter(Annotated any) {
            return false; // so that unknown fields are rejected
          }
        });
    for (JsonNode object : objects) {
      String kind = object.get("kind").asText();
      if (kind.equals("NetworkPolicy")) {
        assertThat(strict.treeToValue(object, NetworkPolicy.class).apiVersion())
            .isEqualTo("networking.k8s.io/v1");
      } else {
        HasMetadata parsed = strict.treeToValue(object, KINDS.get(kind));
        assertThat(parsed.getApiVersion()).isEqualTo(object.get("apiVersion").asText());
      }
    }
  }

  @Test
  void kubernetes_networkPolicy_closesOnlyTheRaftPortToOthers() throws IOException {
    ObjectMapper mapper = new ObjectMapper();
    NetworkPolicy.Spec policy =
        mapper.treeToValue(objectOfKind("NetworkPolicy"), NetworkPolicy.class).spec();
    // The pods of a replacement StatefulSet, such as bindery-b, have the same labels.
    LabelSelector members =
        mapper.treeToValue(objectOfKind("StatefulSet").at("/spec/selector"), LabelSelector.class);

    assertThat(policy.podSelector()).isEqualTo(members);
    assertThat(policy.policyTypes()).containsExactly("Ingress");
    assertThat(policy.ingress())
        .filteredOn(rule -> rule.admits("TCP", RAFT_PORT))
        .singleElement()
        .satisfies(
            rule -> assertThat(rule.from()).containsExactly(new NetworkPolicy.Peer(members)));
    List<NetworkPolicy.Rule> open =
        policy.ingress().stream().filter(rule -> rule.from() == null).toList();
    assertThat(closedPorts(open, "TCP")).containsExactly(RAFT_PORT);
    assertThat(closedPorts(open, "UDP")).isEmpty();
    // A network plugin without support for endPort opens only the first port of each range.
    assertThat(open.stream().flatMap(rule -> rule.ports().stream()))
        .filteredOn(range -> range.protocol().equals("TCP"))
        .extracting(NetworkPolicy.PortRange::port)
        .contains(547, 5470, 5472, 5473);
  }

  private static List<Integer> closedPorts(List<NetworkPolicy.Rule> rules, String protocol) {
    return IntStream.rangeClosed(1, 65_535)
        .filter(port -> rules.stream().noneMatch(rule -> rule.admits(protocol, port)))
        .boxed()
        .toList();
  }

  @Test
  void kubernetes_serviceLinkVariables_areDisabled() {
    assertThat(objectOfKind("StatefulSet").at("/spec/template/spec/enableServiceLinks"))
        .isEqualTo(BooleanNode.FALSE);
  }

  @Test
  void kubernetes_portsAndNames_areConsistent() throws Exception {
    Map<String, String> ports = new TreeMap<>();
    for (JsonNode port : container().get("ports")) {
      ports.put(port.get("name").asText(), port.get("containerPort").asText());
    }
    assertThat(Set.copyOf(ports.values())).isEqualTo(PORTS);
    JsonNode config = readYamlDocuments(POD_CONFIG).get(0);
    for (String listener : List.of("raft", "api", "http")) {
      assertThat(port(config.get(listener).get("listen").asText())).isEqualTo(ports.get(listener));
    }
    assertThat(port(config.at("/leasequery/tls-listen").asText()))
        .isEqualTo(ports.get("leasequery-tls"));
    String service = objectOfKind("StatefulSet").at("/spec/serviceName").asText();
    config
        .get("members")
        .properties()
        .forEach(
            member ->
                assertThat(member.getValue().asText())
                    .isEqualTo(member.getKey() + "." + service + ":" + ports.get("raft")));
    for (JsonNode object : objects) {
      if (object.get("kind").asText().equals("Service")) {
        for (JsonNode port : object.at("/spec/ports")) {
          JsonNode target = port.get("targetPort");
          String name = target == null ? port.get("name").asText() : target.asText();
          assertThat(ports).containsEntry(name, port.get("port").asText());
        }
      }
    }
    Set<String> volumes =
        mapToSet(
            objectOfKind("StatefulSet").at("/spec/template/spec/volumes"),
            v -> v.get("name").asText());
    volumes.addAll(
        mapToSet(
            objectOfKind("StatefulSet").at("/spec/volumeClaimTemplates"),
            v -> v.at("/metadata/name").asText()));
    assertThat(mapToSet(container().get("volumeMounts"), mount -> mount.get("name").asText()))
        .isEqualTo(volumes);
  }

  private static String port(String address) {
    var matcher = PORT.matcher(address);
    assertThat(matcher.find()).as(address).isTrue();
    return matcher.group(1);
  }

  @Test
  void containerfile_portsAndUser_matchManifests() {
    String exposed =
        containerfile.lines().filter(line -> line.startsWith("EXPOSE ")).findFirst().orElseThrow();
    assertThat(Set.of(exposed.substring(7).split(" ", -1))).isEqualTo(PORTS);
    String user =
        objectOfKind("StatefulSet").at("/spec/template/spec/securityContext/runAsUser").asText();
    assertThat(containerfile).contains("USER " + user + ":" + user);
  }

  @Test
  void environmentVariables_inEveryFile_areKnownOptions() throws IOException {
    Set<String> known = variables(program.runSuccessfully("node", "--help").out());
    for (String file : List.of("container/compose.yaml", "kubernetes/bindery.yaml")) {
      assertThat(known)
          .as(file)
          .containsAll(variables(Files.readString(program.home().resolve(file))));
    }
    assertThat(known).containsAll(variables(containerfile.replaceAll("(?m)^#.*$", "")));
  }

  private static Set<String> variables(String text) {
    return VARIABLE.matcher(text).results().map(found -> found.group()).collect(Collectors.toSet());
  }

  @Test
  void imageTags_matchPackageVersion() {
    assertThat(containerfile).contains("COPY bindery-" + version + ".tar.gz ");
    assertThat(compose.at("/x-node/image").asText()).isEqualTo("bindery:" + version);
    assertThat(container().get("image").asText()).isEqualTo("bindery:" + version);
  }

  @Test
  void stopTimeouts_matchNodeGracePeriod() throws IOException {
    assertThat(Files.readString(Path.of("debian/bindery.service")))
        .contains("TimeoutStopSec=" + GRACE_SECONDS);
    assertThat(compose.at("/x-node/stop_grace_period").asText()).isEqualTo(GRACE_SECONDS + "s");
    assertThat(
            objectOfKind("StatefulSet")
                .at("/spec/template/spec/terminationGracePeriodSeconds")
                .asInt())
        .isEqualTo(GRACE_SECONDS);
    assertThat(containerfile).contains("STOPSIGNAL SIGTERM");
  }

  @Test
  void probes_useExistingEndpoints() {
    for (String probe : List.of("startupProbe", "livenessProbe", "readinessProbe")) {
      JsonNode httpGet = container().get(probe).get("httpGet");
      assertThat(httpGet.get("path").asText())
          .isEqualTo(probe.equals("readinessProbe") ? "/readyz" : "/livez");
      assertThat(httpGet.get("port").asText()).isEqualTo("http");
    }
    assertThat(compose.at("/x-node/healthcheck/test").toString())
        .contains("http://127.0.0.1:5472/readyz");
    assertThat(containerfile).contains("http://127.0.0.1:5472/livez");
  }
}

package bindery.cli.node;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.cli.CommandRun;
import bindery.cli.StubApiNode;
import bindery.cli.cert.TestCertificates;
import bindery.model.HostPort;
import bindery.tls.ReloadingTls;
import bindery.tls.TlsFiles;
import bindery.v1.MemberStatus;
import bindery.v1.ProveResponse;
import bindery.v1.StatusResponse;
import io.grpc.netty.GrpcSslContexts;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/** Tests the commands that take their server and certificate from a node's configuration. */
@Tag("slow")
final class LocalNodeDefaultsTest {
  private static final String[] CHANGE = {"settings", "set", "--sweep-limit=5%"};

  private final Path config;
  private final TestCertificates certificates;
  private final List<StubApiNode> nodes = new ArrayList<>();

  LocalNodeDefaultsTest(@TempDir Path directory) throws IOException {
    config = directory.resolve("bindery.yaml");
    certificates = new TestCertificates(directory.resolve("ca"), "edge");
  }

  @AfterEach
  void stop() {
    nodes.forEach(StubApiNode::close);
  }

  // The certificate does not list the loopback address.
  private StubApiNode startWithTls(String name) throws IOException {
    TlsFiles files = certificates.node(name, "elsewhere.example");
    StubApiNode node =
        StubApiNode.start(
            GrpcSslContexts.configure(
                    SslContextBuilder.forServer(ReloadingTls.open(files).keyManager()),
                    SslProvider.JDK)
                .trustManager(files.ca().toFile())
                .clientAuth(ClientAuth.REQUIRE)
                .build());
    node.setHealth(
        ProveResponse.newBuilder().setNode(name).addAllMembers(List.of("n1", "n2")).build());
    nodes.add(node);
    return node;
  }

  private StubApiNode startScratch() throws IOException {
    StubApiNode node = StubApiNode.start();
    nodes.add(node);
    return node;
  }

  private void configure(StubApiNode node, String more) throws IOException {
    TlsFiles files = certificates.files("n1");
    Files.writeString(
        config,
        """
        cluster: edge
        api: { listen: "%s" }
        tls: { ca: %s, cert: %s, key: %s }
        %s
        """
            .formatted(node.address(), files.ca(), files.certificate(), files.key(), more));
  }

  private CommandRun run(String... arguments) {
    return CommandRun.onNode(config, Map.of(), arguments);
  }

  private static void setMembers(StubApiNode first, StubApiNode second, long heardMillis) {
    first.setStatus(
        StatusResponse.newBuilder()
            .addMembers(member("n1", first).setSelf(true))
            .addMembers(member("n2", second).setHeardMillis(heardMillis))
            .build());
  }

  private static MemberStatus.Builder member(String name, StubApiNode node) {
    int raftPort = HostPort.parse(node.address()).port() - 7;
    return MemberStatus.newBuilder().setName(name).setRaftAddress("127.0.0.1:" + raftPort);
  }

  @Test
  void command_withoutServerOrCertificate_usesTheNodeAndNamesItBeforeAChange() throws IOException {
    StubApiNode node = startWithTls("n1");
    configure(node, "store: { cache: plenty }\nmisspelled: 1");

    assertThat(run(CHANGE).err())
        .startsWith("Using node n1 of cluster edge, from " + config + "\nsettings changed");
    assertThat(run("link", "list").err()).doesNotContain("Using", "Error");
    assertThat(run("feed", "json", "-").err()).contains("Using node n1").doesNotContain("Error");
  }

  @Test
  void command_withServerOrCertificate_ignoresTheFile() throws IOException {
    StubApiNode node = startWithTls("n1");
    StubApiNode scratch = startScratch();
    configure(node, "");

    assertThat(
            CommandRun.onNode(config, Map.of("BINDERY_SERVER", scratch.address()), CHANGE).exit())
        .isZero();
    assertThat(run("settings", "set", "--sweep-limit=5%", "--server", scratch.address()).exit())
        .isZero();
    assertThat(CommandRun.onNode(config, Map.of("BINDERY_CA", "ca.crt"), CHANGE).err())
        .contains("--ca: cannot be used without --cert and --key");
    assertThat(scratch.settings).hasSize(2);
    assertThat(node.settings).isEmpty();
  }

  @Test
  void change_scratchNodeInPlaceOfTheService_failsAndSaysWhatToDo() throws IOException {
    StubApiNode other = startWithTls("n1");
    StubApiNode scratch = startScratch();
    configure(scratch, "members: { n1: \"127.0.0.1:1\", n2: \"" + other.address() + "\" }");

    CommandRun run = run(CHANGE);

    assertThat(run.exit()).isEqualTo(7);
    assertThat(run.err()).contains("node n1 of " + config, "specify --server");
    assertThat(other.settings).isEmpty();
  }

  @Test
  void find_scratchNodeAtTheDefaultAddress_leavesTheCommandsToIt() throws IOException {
    StubApiNode node = startWithTls("n1");
    configure(node, "");
    CommandLine command = new CommandLine(CommandSpec.create());
    HostPort scratch = HostPort.parse(startScratch().address());

    assertThat(LocalNodeDefaults.find(config, scratch, command)).isEmpty();

    Files.writeString(config, "api: { listen: \"" + scratch + "\" }");
    assertThat(LocalNodeDefaults.find(config, scratch, command).orElseThrow().isDefault())
        .as("a pilot's commands print nothing new")
        .isTrue();
  }

  @Test
  void command_unusableFiles_namesThem() throws IOException {
    configure(startScratch(), "");
    assertThat(run("status").err()).contains("Error: " + config + ": tls.cert: ", "no such file");

    Files.writeString(config, "cluster: [edge\n");
    StringWriter err = new StringWriter();
    CommandLine command = new CommandLine(CommandSpec.create()).setErr(new PrintWriter(err));
    HostPort server = HostPort.parse(nodes.get(0).address());
    assertThat(LocalNodeDefaults.find(config, server, command)).isEmpty();
    assertThat(err.toString())
        .startsWith("Warning: using " + server + " without TLS")
        .contains(config + ", line 2");
  }

  @Test
  void health_checksTheCurrentMembers() throws IOException {
    StubApiNode first = startWithTls("n1");
    StubApiNode second = startWithTls("n2");
    configure(first, "");
    setMembers(first, second, 0);

    CommandRun healthy = run("health");
    assertThat(healthy.exit()).isZero();
    assertThat(healthy.out()).contains("n1 ", "n2 ");
    assertThat(healthy.err()).doesNotContain("Warning");
    assertThat(run("hash").err()).doesNotContain("only one node");

    second.close();
    CommandRun behindFirewall = run("health");
    assertThat(behindFirewall.exit()).isZero();
    assertThat(behindFirewall.err()).contains("member n2 is running", "members not checked: n2");

    setMembers(first, second, 9_000);
    CommandRun justStopped = run("health");
    assertThat(justStopped.exit()).isEqualTo(3);
    assertThat(justStopped.out()).contains("unreachable");
  }
}

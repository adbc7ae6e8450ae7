package bindery.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.Checkout;
import bindery.cli.CommandRun;
import bindery.cli.StubApiNode;
import bindery.cli.feed.FeedJsonCommandTest;
import bindery.kea.FakeCluster;
import bindery.v1.Link;
import com.sun.net.httpserver.HttpServer;
import io.grpc.Status;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LinkCommandsTest {
  private static final String SAMPLE = Checkout.file("deploy/sample/kea-dhcp6.conf").toString();

  private final StubApiNode node;

  LinkCommandsTest() throws IOException {
    node = StubApiNode.start();
  }

  @AfterEach
  void stop() {
    node.close();
  }

  private CommandRun link(String... arguments) {
    List<String> all = new ArrayList<>(List.of("link"));
    all.addAll(List.of(arguments));
    all.addAll(List.of("--server", node.address()));
    return CommandRun.of(all.toArray(new String[0]));
  }

  private List<String> row(String name) {
    return LinkFormatter.row(node.links.getOrDefault(name, Link.getDefaultInstance()));
  }

  @Test
  void put_withAllOptions_sendsThemAll() {
    CommandRun run =
        link(
            "put",
            "access-7",
            "2001:db8:a::/64",
            "2001:db8:b::/64",
            "--pool",
            "3fff:a00::/32",
            "--alias",
            "fe80::7",
            "--subnet",
            "kea:1024",
            "--subnet",
            "kea2:7");

    assertThat(run.exit()).as(run.err()).isZero();
    assertThat(run.out()).isEmpty();
    assertThat(run.err()).contains("link access-7: version 1, 5 bindings moved");
    assertThat(row("access-7"))
        .containsExactly(
            "access-7",
            "2001:db8:a::/64,2001:db8:b::/64",
            "3fff:a00::/32",
            "fe80::7",
            "kea:1024,kea2:7",
            "1");
  }

  @Test
  void put_missingOrInvalidArguments_isUsageErrorWithExample() {
    assertThat(link("put", "a").exit()).isEqualTo(2);
    assertThat(link("put", "a").err()).contains("bindery link put access-7 2001:db8:a::/64");
    assertThat(link("put", "a", "2001:db8::1/64").err()).contains("bits set beyond its length");
    assertThat(link("put", "a", "2001:db8::/64", "--subnet", "7").err())
        .contains("expected SOURCE:ID");
    assertThat(link("put", "a", "2001:db8::/64", "--subnet", "kea:4294967296").err())
        .contains("kea:4294967296")
        .contains("0..4294967295");
    assertThat(link("put", "a", "2001:db8::/64", "--subnet", "kea:+7").exit()).isEqualTo(2);
    assertThat(link("put", "a", "2001:db8::/64", "--alias", "x").exit()).isEqualTo(2);
    assertThat(link("put", "a", "2001:db8::/64", "--alias", "fe80::7%eth0").err())
        .contains("expected fe80::7, without an interface");
  }

  @Test
  void put_versionMismatch_exits5() {
    CommandRun run = link("put", "a", "2001:db8::/64", "--expected-version", "3");

    assertThat(run.exit()).isEqualTo(5);
    assertThat(run.err()).contains("version 0");
  }

  @Test
  void put_timeout_exits6WithHint() {
    node.stopResponding();
    CommandRun run = link("put", "a", "2001:db8::/64", "--timeout", "3s");

    assertThat(run.exit()).isEqualTo(6);
    assertThat(run.err())
        .contains(node.address() + ": no answer within 3s; the change may or may not have been")
        .contains("(see: bindery link list)")
        .doesNotContain("CallOptions");
    assertThat(CommandRun.of("link", "put", "--help").out()).contains("Exits with 6");
  }

  @Test
  void list_timeout_exits7WithoutMentioningChange() {
    node.stopResponding();
    CommandRun run = link("list", "--timeout", "3s");

    assertThat(run.exit()).isEqualTo(7);
    assertThat(run.err())
        .contains(node.address() + ": no answer within 3s")
        .doesNotContain("change");
  }

  @Test
  void list_portIsNotApi_reportsWrongService() throws IOException {
    HttpServer other =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    other.start();
    try {
      CommandRun run =
          CommandRun.of("link", "list", "--server", "127.0.0.1:" + other.getAddress().getPort());

      assertThat(run.exit()).isEqualTo(7);
      assertThat(run.err()).contains("is not a node's API");
    } finally {
      other.stop(0);
    }
  }

  @Test
  void list_asTableAndAsJson_showsEveryLink() {
    link("put", "a", "2001:db8:a::/64", "--subnet", "kea:1");
    link("put", "b", "2001:db8:b::/64");

    assertThat(link("list").lines().get(0)).startsWith("NAME  PREFIXES");
    assertThat(link("list").lines()).hasSize(3);
    assertThat(link("list", "-o", "json").lines())
        .containsExactly(
            "{\"name\":\"a\",\"id\":0,\"prefixes\":[\"2001:db8:a::/64\"],\"pools\":[],"
                + "\"aliases\":[],\"subnets\":[{\"source\":\"kea\",\"subnet_id\":1}],\"interface_ids\":[],\"version\":1}",
            "{\"name\":\"b\",\"id\":0,\"prefixes\":[\"2001:db8:b::/64\"],\"pools\":[],"
                + "\"aliases\":[],\"subnets\":[],\"interface_ids\":[],\"version\":1}");
  }

  @Test
  void delete_knownAndUnknown_exits0And4() {
    link("put", "a", "2001:db8:a::/64");

    assertThat(link("delete", "a").exit()).isZero();
    CommandRun again = link("delete", "a");
    assertThat(again.exit()).isEqualTo(4);
    assertThat(again.err()).contains("no link a");
  }

  @Test
  void importKea_sample_createsLinksIdempotently() {
    CommandRun first = link("import-kea", SAMPLE, "--source", "east");
    CommandRun second = link("import-kea", SAMPLE, "--source", "east");

    assertThat(first.exit()).as(first.err()).isZero();
    assertThat(first.err()).contains("new east/1").contains("links: 5 new, 0 changed");
    assertThat(second.err()).contains("links: 0 new, 0 changed, 5 unchanged");
    assertThat(node.links).containsOnlyKeys("east/1", "east/2", "east/3", "east/4", "campus");
  }

  @Test
  void importKea_secondServerOfAPair_joinsTheLinks() {
    link("import-kea", SAMPLE, "--source", "kea1");
    CommandRun run = link("import-kea", SAMPLE, "--source", "kea2");

    assertThat(run.err()).contains("links: 0 new, 5 changed");
    assertThat(node.links).hasSize(5);
    assertThat(row("kea1/1")).contains("kea1:1,kea2:1");
  }

  @Test
  void importKea_invalidSubnet_exits1AndImportsOthers(@TempDir Path directory) throws IOException {
    Path config =
        Files.writeString(
            directory.resolve("kea.conf"),
            """
            { "Dhcp6": { "subnet6": [ { "id": 1, "subnet": "2001:db8:c::1/64" },
                                      { "id": 2, "subnet": "2001:db8:d::/640" } ] } }
            """);

    CommandRun run = link("import-kea", config.toString());

    assertThat(run.exit()).isEqualTo(1);
    assertThat(run.err())
        .contains("links: 1 new")
        .contains("Error: " + config + ": subnet 2001:db8:d::/640, Dhcp6.subnet6[1].subnet: ")
        .contains("invalid prefix length 640 (expected 0..128)");
    assertThat(row("kea/1")).contains("2001:db8:c::/64");
  }

  @Test
  void importKea_directory_exits1WithPath(@TempDir Path directory) {
    CommandRun run = link("import-kea", directory.toString());

    assertThat(run.exit()).isEqualTo(1);
    assertThat(run.err()).contains(directory + ": is a directory");
  }

  @Test
  void importKea_refusedByTheServer_exits5() {
    node.refuseWith(Status.INVALID_ARGUMENT.withDescription("links[0].name"));

    assertThat(link("import-kea", SAMPLE).exit()).isEqualTo(5);
  }

  @Test
  void importKea_oneLinkRefused_exits5AndPutsTheOthers() throws IOException {
    try (FakeCluster cluster = new FakeCluster()) {
      cluster.validateLinksWith(
          link ->
              link.getName().equals("kea/2")
                  ? Optional.of("may not put link kea/2")
                  : Optional.empty());
      CommandRun run =
          CommandRun.of("link", "import-kea", SAMPLE, "--server", cluster.address().toString());

      assertThat(run.exit()).isEqualTo(5);
      assertThat(run.err())
          .contains("links: 4 new, 0 changed, 0 unchanged, 1 refused")
          .contains("Error: link kea/2: ")
          .contains("may not put link kea/2");
      assertThat(cluster.links()).containsExactlyInAnyOrder("kea/1", "kea/3", "kea/4", "campus");
    }
  }

  @Test
  void link_noServer_exits7() throws IOException {
    CommandRun run = CommandRun.of("link", "list", "--server", FeedJsonCommandTest.closedPort());

    assertThat(run.exit()).isEqualTo(7);
    assertThat(run.err()).contains("no connection: Connection refused");
  }

  @Test
  void link_noCommand_isAUsageError() {
    assertThat(CommandRun.of("link").exit()).isEqualTo(2);
    assertThat(CommandRun.of("link", "putt").exit()).isEqualTo(2);
  }
}

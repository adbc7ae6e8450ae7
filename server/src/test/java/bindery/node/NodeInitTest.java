package bindery.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import bindery.FreePorts;
import bindery.base.DurableFiles;
import bindery.node.config.ConfigSource;
import bindery.raft.DirectoryFiles;
import bindery.raft.TestCluster;
import bindery.raft.storage.DirectoryMarker;
import bindery.released.CommandOutput;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code bindery node --init}, and real nodes that start with and without it. */
@Timeout(180)
@Tag("slow")
final class NodeInitTest {
  private final HttpClient http = HttpClient.newHttpClient();
  private final Map<String, String> addresses = new HashMap<>();
  private final Map<String, Node> running = new HashMap<>();

  @TempDir private Path directory = Path.of("");

  @AfterEach
  void stopAll() {
    running.values().forEach(Node::close);
    running.clear();
  }

  @Test
  void singleNode_waitsUntilInit_andAgainWithoutItsDisk() throws Exception {
    configure("n1", "n1");
    Node waiting = start("n1");
    assertWaits("n1");

    assertThat(init("n1").out()).startsWith("initialized " + data("n1"));
    assertThat(waiting.stopIfInitialized()).isTrue();
    assertThat(start("n1").stopIfInitialized()).isFalse();
    awaitReady("n1");
    await().atMost(TestCluster.TIMEOUT).until(() -> hasJoined("n1"));
    stopAll();

    Map<String, String> before = DirectoryFiles.contents(data("n1"));
    CommandOutput again = init("n1");
    assertThat(again.exit()).isZero();
    assertThat(again.out()).contains("already has the data");
    assertThat(DirectoryFiles.contents(data("n1"))).isEqualTo(before).doesNotContainKey("init");

    DurableFiles.delete(data("n1"));
    start("n1");
    assertWaits("n1");
  }

  @Test
  void hostsSetUpInTurn_lastOneJoins_andNoLaterInitCreatesACluster() throws Exception {
    for (String node : List.of("n1", "n2", "n3")) {
      configure(node, "n1", "n2", "n3");
    }
    for (String node : List.of("n1", "n2")) {
      CommandOutput output = init(node);
      assertThat(output.out()).startsWith("initialized");
      assertThat(output.err())
          .contains(node.equals("n1") ? "could not ask n2 and n3 " : "could not ask n3 ");
      start(node);
    }
    awaitReady("n1");

    CommandOutput late = init("n3");
    assertThat(late.exit()).isZero();
    assertThat(late.out()).contains("n3 joins it");
    assertThat(data("n3")).doesNotExist();
    Node third = start("n3");
    awaitReady("n3");
    assertThat(third.stopIfInitialized()).isFalse();

    // The node is a voter, although it has started without a permit.
    Objects.requireNonNull(running.get("n1")).close();
    String[] put = {"link", "put", "a", "2001:db8:a::/64", "--server", address("n3", "api")};
    await().atMost(TestCluster.TIMEOUT).until(() -> run(put).exit() == 0);

    third.close();
    DurableFiles.delete(data("n3"));
    assertRefused("n3", "member n2 has its data", "disk is missing", "bindery member replace");
    configure("n4", "n2", "n4");
    assertRefused("n4", "already exists", "bindery member add");
  }

  @Test
  void init_waitingMemberKnowsAnotherDirectory_saysHowToStartOver() throws Exception {
    for (String node : List.of("n1", "n2")) {
      configure(node, "n1", "n2");
      start(node);
    }
    Objects.requireNonNull(running.get("n2")).close();
    DurableFiles.delete(data("n2"));

    assertRefused("n2", "member n1 has no data", "move everything out");
  }

  @Test
  void directoryOfASecondClusterThatAnOlderVersionRefused_staysRefused() throws Exception {
    configure("n1", "n1");
    start("n1").close();
    Files.writeString(data("n1").resolve("bootstrapped"), "refused by n2\n");

    assertThat(init("n1").err()).contains("began a second cluster");
    assertThatThrownBy(() -> start("n1")).hasMessageContaining("began a second cluster");
  }

  @Test
  void init_withoutConfiguration_isAUsageError() {
    CommandOutput output = run("node", "--init");

    assertThat(output.exit()).isEqualTo(2);
    assertThat(output.err()).contains("expected --config FILE or --data DIR");
  }

  @Test
  @Tag("root")
  void init_asRoot_leavesTheFilesToTheOwnerOfTheParent() throws IOException {
    configure("n1", "n1");
    Path home = Files.createDirectory(directory.resolve("n1"));
    Files.setAttribute(home, "unix:uid", 10_547);

    assertThat(init("n1").exit()).isZero();

    assertThat(Files.getAttribute(data("n1"), "unix:uid")).isEqualTo(10_547);
    assertThat(Files.getAttribute(data("n1").resolve("init"), "unix:uid")).isEqualTo(10_547);
  }

  private void configure(String node, String... members) throws IOException {
    StringBuilder text = new StringBuilder();
    text.append("node: %s\ndata: %s\nmembers:\n".formatted(node, data(node)));
    for (String member : members) {
      text.append("  %s: \"%s\"\n".formatted(member, address(member, "raft")));
    }
    for (String listener : List.of("api", "http", "leasequery")) {
      text.append("%s: { listen: \"%s\" }\n".formatted(listener, address(node, listener)));
    }
    Files.writeString(file(node), text.append("raft: { election-timeout: 500ms }\n"));
  }

  private String address(String node, String listener) throws IOException {
    String key = node + "." + listener;
    String address = addresses.get(key);
    if (address == null) {
      address = FreePorts.nextAddress();
      addresses.put(key, address);
    }
    return address;
  }

  private Path file(String node) {
    return directory.resolve(node + ".yaml");
  }

  private Path data(String node) {
    return directory.resolve(node).resolve("data");
  }

  private boolean hasJoined(String node) throws IOException {
    return TestCluster.marker(data(node)).state() == DirectoryMarker.State.JOINED;
  }

  private CommandOutput run(String... arguments) {
    return CommandOutput.run(directory.resolve("state"), arguments);
  }

  private CommandOutput init(String node) {
    return run("node", "--init", "--config", file(node).toString());
  }

  private Node start(String node) throws Exception {
    ConfigSource source = new ConfigSource(Map.of(), Map.of(), file(node));
    Node started = Node.start(source, source.load());
    running.put(node, started);
    return started;
  }

  private HttpResponse<String> get(String node, String path) throws Exception {
    URI uri = URI.create("http://" + address(node, "http") + path);
    return http.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
  }

  private void awaitReady(String node) {
    await().atMost(TestCluster.TIMEOUT).until(() -> get(node, "/readyz").statusCode() == 200);
  }

  private void assertWaits(String node) throws Exception {
    assertThat(get(node, "/readyz").body()).contains("mount its disk", "bindery node --init");
    assertThat(get(node, "/metrics").body()).contains("bindery_raft_waiting_to_join 1");
    assertThat(run("status", "--server", address(node, "api")).err())
        .contains("mount", "bindery node --init");
  }

  private void assertRefused(String node, String... texts) {
    CommandOutput output = init(node);
    assertThat(output.exit()).isEqualTo(1);
    assertThat(output.err()).contains(texts);
    assertThat(data(node)).doesNotExist();
  }
}

package bindery.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.cli.CommandRun;
import bindery.tls.CapturedLog;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests on a real node that destructive commands count, ask and are logged. Each test has its own
 * network number N, with the source sN and the prefix 2001:db8:N::/64.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("slow")
final class DestructiveCommandsTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static SingleNodeCluster node;

  @BeforeAll
  static void start(@TempDir Path data) throws Exception {
    node = SingleNodeCluster.start(data);
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  private static String[] words(String command) {
    return (command + " --server " + node.apiAddress()).split(" ");
  }

  private static CommandRun succeed(String answer, String command) {
    CommandRun run = CommandRun.answering(answer, words(command));
    assertThat(run.exit()).as(run.err()).isZero();
    return run;
  }

  private static String runUnasked(String command) {
    return succeed("", command).out();
  }

  /** Answers no, and returns the prompt. */
  private static String decline(String command) {
    CommandRun run = CommandRun.answering("n\n", words(command));
    assertThat(run.exit()).as(run.err()).isEqualTo(1);
    assertThat(run.err()).contains("[y/N]", "nothing was removed");
    return run.err();
  }

  private static void resync(int network, String feeder, int leases) {
    String put =
        """
    {"op":"put","client":"0003000102000000%1$02d%2$02d","address":"2001:db8:%1$d::%2$d","iaid":1,\
    "cltt":1764000000,"preferred":1,"valid":4294967295}
    """;
    String lines =
        IntStream.rangeClosed(1, leases)
            .mapToObj(client -> put.formatted(network, client))
            .collect(Collectors.joining());
    CommandRun run =
        CommandRun.with(
            Map.of(),
            lines,
            words("feed json - --sync --source s" + network + " --feeder " + feeder));
    assertThat(run.exit()).as(run.err()).isZero();
  }

  @Test
  void linkPutAndDelete_askOnlyBeforeALoss() {
    runUnasked("link put one 2001:db8:1::/64");
    resync(1, "live", 3);
    runUnasked("link put one 2001:db8:1::/64 --pool 3fff:1::/32");

    assertThat(decline("link put one 2001:db8:1::/64 --alias fe80::1"))
        .contains("removes its pool 3fff:1::/32.");
    assertThat(decline("link delete one"))
        .contains("has 3 valid leases", "prefix 2001:db8:1::/64, pool 3fff:1::/32.");
    succeed(" Yes\n", "link delete one");
    assertThat(CommandRun.answering("y", words("link delete one")).exit()).isEqualTo(4);
  }

  @Test
  void linkImport_asksOnlyForSubnetsInUse(@TempDir Path directory) throws IOException {
    String config = "{\"Dhcp6\": {\"subnet6\": [{\"id\": 1, \"subnet\": \"2001:db8:%d::/64\"}]}}";
    Path right = Files.writeString(directory.resolve("right.conf"), config.formatted(2));
    Path wrong = Files.writeString(directory.resolve("wrong.conf"), config.formatted(22));
    runUnasked("link import-kea --source s2 " + wrong);
    runUnasked("link import-kea --source s2 " + right);
    resync(2, "live", 2);

    assertThat(decline("link import-kea --source s2 " + wrong))
        .contains("links: s2/1.", "have 2 valid leases");
    assertThat(runUnasked("link list")).contains("2001:db8:2::/64");
  }

  @Test
  @Order(1) // the other tests add history records
  void sweepAndRetention_showWhatWouldBeDeleted() {
    resync(3, "live", 30);
    resync(3, "old-file", 2);
    await().atMost(TIMEOUT).until(() -> runUnasked("source list").contains("sweep held back"));

    assertThat(decline("source accept-sweep s3"))
        .contains("by feeder old-file omitted 28 of the 30 valid leases")
        .containsIgnoringWhitespaces("stop Kea now");
    assertThat(runUnasked("status")).doesNotContain("Leave the DHCP server running");
    assertThat(decline("source remove s3")).contains("deletes 30 valid leases");
    succeed("y\n", "source accept-sweep s3");

    runUnasked("settings set --retain-history 6mo");
    assertThat(decline("settings set --retain-history 6h"))
        .contains("from 180 days to 6 hours", "deletes 0 history records");
    // A health check advances cluster time.
    await()
        .atMost(TIMEOUT)
        .pollInterval(Duration.ofSeconds(1))
        .untilAsserted(
            () -> {
              var unused = CommandRun.of(words("health"));
              assertThat(decline("settings set --retain-history 1s"))
                  .contains("deletes 28 history records");
            });
    runUnasked("settings set --retain-history 6h --yes");
  }

  @Test
  void audit_logsEachChangeOnceAndNoRead() {
    try (CapturedLog audit = CapturedLog.of("bindery.audit")) {
      runUnasked("link put four 2001:db8:4::/64");
      runUnasked("link list");
      assertThat(CommandRun.of(words("link delete x\"y")).exit()).isEqualTo(4);

      assertThat(audit.lines())
          .map(
              line ->
                  line.replaceFirst("^INFO event=admin_call from=127\\S+ who=\"anonymous\" ", ""))
          .containsExactly(
              "call=PutLink request=\"{link: four}\" outcome=ok",
              "call=DeleteLink request=\"{name: x\\\"y}\" outcome=not_found");
    }
  }
}

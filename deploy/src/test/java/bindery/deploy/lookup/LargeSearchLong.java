package bindery.deploy.lookup;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.PackagedProgram.CommandResult;
import bindery.deploy.testbed.cluster.Cluster;
import bindery.deploy.testbed.cluster.Node;
import bindery.deploy.testbed.cluster.Ports;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests {@code lease find --match} on one packaged node with 3 million leases, and prints its
 * times. {@code -Dsearch.clients} sets another size; each client has two leases.
 */
final class LargeSearchLong {
  private static final int CLIENTS = Integer.getInteger("search.clients", 1_500_000);
  private static final int CLIENTS_PER_COMMAND = 100_000;
  private static final int ROUNDS = 5;

  // No byte pattern can skip rows for a letter outside ASCII, so the node decodes all of them.
  private static final String SLOWEST = "%C3%BC";

  @TempDir private static Path directory = Path.of("");
  private static PackagedProgram program;
  private static Cluster cluster;
  private static HttpApiClient api;

  @BeforeAll
  static void startAndFeed() throws Exception {
    program = PackagedProgram.unpack(directory);
    cluster =
        Cluster.onLoopback(program, directory.resolve("cluster"), 1, Ports.freeBase())
            .setEnvironment(Map.of("BINDERY_JAVA_OPTS", "")) // not those for short-lived tests
            .start();
    cluster.awaitServing(1);
    for (int first = 0; first < CLIENTS; first += CLIENTS_PER_COMMAND) {
      int count = Math.min(CLIENTS_PER_COMMAND, CLIENTS - first);
      program.runSuccessfully(
          "bench",
          "feed",
          "--first=" + first,
          "--clients=" + count,
          "--server=" + node().apiAddress());
    }
    api = new HttpApiClient(program, "http://" + node().httpAddress(), List.of());
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static Node node() {
    return cluster.node(1);
  }

  @Test
  void match_ofEveryLease_stopsAtTheLimitAndSaysSo() {
    CommandResult found =
        program.run("lease", "find", "--match=LINE-", "-o=json", "--server=" + node().apiAddress());

    assertThat(found.exitCode()).isEqualTo(6);
    assertThat(found.lines()).hasSize(1_000);
    assertThat(found.err()).contains("more leases match");
  }

  @Test
  void match_ofNoLease_readsTheWholeStoreAndEnds() throws IOException {
    for (String text : List.of("GE-0/0/99", "99:99:99")) {
      List<Double> seconds = new ArrayList<>();
      for (int i = 0; i < 3; i++) {
        long start = System.nanoTime();
        assertThat(api.get(200, "leases", "match=" + text).get("leases")).isEmpty();
        seconds.add((System.nanoTime() - start) / 1e9);
      }
      System.out.printf(Locale.ROOT, "match %s: %s s%n", text, seconds);
    }
  }

  // The rounds alternate, so that both kinds see the same machine.
  @ParameterizedTest
  @CsvSource({"relay, 51", "client, 1001"})
  void routerQueries_duringSearches_takeAboutAsLong(String by, int runs) throws Exception {
    var warmUp = query(by, runs);
    List<JsonNode> alone = new ArrayList<>();
    List<JsonNode> beside = new ArrayList<>();
    for (int round = 0; round < ROUNDS; round++) {
      alone.add(query(by, runs));
      beside.add(queryDuringSearches(by, runs));
    }

    System.out.printf(
        Locale.ROOT,
        "query by %s, %s leases: medians alone %s, beside searches %s; longest %s and %s%n",
        by,
        warmUp.get("leases"),
        sorted(alone, "seconds_median"),
        sorted(beside, "seconds_median"),
        sorted(alone, "seconds_max"),
        sorted(beside, "seconds_max"));
    assertThat(sorted(beside, "seconds_median").get(ROUNDS / 2))
        .isLessThan(2 * sorted(alone, "seconds_median").get(ROUNDS / 2));
  }

  private static List<Double> sorted(List<JsonNode> results, String field) {
    return results.stream().map(result -> result.get(field).asDouble()).sorted().toList();
  }

  private static JsonNode query(String by, int runs) throws IOException {
    String server = "--server=" + node().leasequeryAddress();
    CommandResult result =
        program.runSuccessfully(
            "bench", "query", "--by=" + by, "--runs=" + runs, "--clients=" + CLIENTS, server);
    return new ObjectMapper().readTree(result.out());
  }

  private static JsonNode queryDuringSearches(String by, int runs) throws Exception {
    // curl repeats the request for each number, and closing the connection cancels the search.
    String url =
        "http://" + node().httpAddress() + "/api/v1/leases?match=" + SLOWEST + "#[1-99999]";
    Process searches =
        new ProcessBuilder("curl", "-sf", "--fail-early", "--noproxy", "*", url)
            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
            .start();
    try {
      JsonNode result = query(by, runs);
      assertThat(searches.isAlive()).as("the searches are still running").isTrue();
      return result;
    } finally {
      searches.destroy();
      searches.waitFor();
    }
  }
}

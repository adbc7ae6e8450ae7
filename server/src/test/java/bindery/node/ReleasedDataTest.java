package bindery.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.TestThreads;
import bindery.apiclient.AdminClient;
import bindery.apiclient.ServerList;
import bindery.base.Scheduler;
import bindery.feeder.FeedOptions;
import bindery.feeder.FeedStream;
import bindery.feeder.FeederEnvironment;
import bindery.feeder.FeederId;
import bindery.feeder.tail.LeaseFileTailer;
import bindery.feeder.tail.TailerOptions;
import bindery.kea.KeaTailerFactory;
import bindery.kea.config.KeaConfigMonitor;
import bindery.model.HostPort;
import bindery.released.AnswerTimeNormalizer;
import bindery.released.CommandOutput;
import bindery.released.JsonKeyFilter;
import bindery.released.PositionFileRelocator;
import bindery.released.Released;
import bindery.store.BindingStore;
import bindery.v1.Alive;
import bindery.v1.Item;
import bindery.v1.SourceStatus;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.zip.GZIPInputStream;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that this version opens the data, snapshots and tailer positions written by released
 * versions.
 */
final class ReleasedDataTest {
  private static final JsonMapper MAPPER = JsonMapper.builder().build();

  /** The rows that Kea appended while the tailer was stopped. */
  private static final int APPENDED = 20;

  @TempDir private Path directory = Path.of("");

  private CommandOutput command(String... arguments) {
    CommandOutput output = CommandOutput.run(directory.resolve("state"), arguments);
    assertThat(output.exit()).as("%s: %s", List.of(arguments), output.err()).isZero();
    return output;
  }

  /** Removes the fields that depend on where and when the hash was computed. */
  private static ObjectNode content(String line) throws IOException {
    return ((ObjectNode) MAPPER.readTree(line)).without(List.of("server", "revision"));
  }

  private void assertContentHash(SingleNodeCluster node, String recorded) throws IOException {
    ObjectNode expected = content(recorded);
    ObjectNode actual = content(command("hash", "-o", "json", "--server", node.apiAddress()).out());
    assertThat(JsonKeyFilter.retainKnownKeys(actual, expected)).isEqualTo(expected);
  }

  private List<JsonNode> runQuery(SingleNodeCluster node, String query) {
    List<String> arguments = new ArrayList<>(List.of("query"));
    arguments.addAll(List.of(query.split(" ")));
    arguments.addAll(List.of("-o", "json", "--server", node.leasequeryAddress()));
    return command(arguments.toArray(new String[0]))
        .out()
        .lines()
        .map(AnswerTimeNormalizer::normalize)
        .toList();
  }

  private static ArrayNode answers(Released released) throws IOException {
    try (BufferedReader lines =
        new BufferedReader(
            new InputStreamReader(
                new GZIPInputStream(Files.newInputStream(released.file("answers.json.gz"))),
                StandardCharsets.UTF_8))) {
      return MAPPER
          .createArrayNode()
          .addAll(lines.lines().map(AnswerTimeNormalizer::normalize).toList());
    }
  }

  @ParameterizedTest
  @MethodSource("bindery.released.Released#all")
  void data_ofAKilledNode_holdsAllThatWasAcknowledged(Released released) throws Exception {
    released.unpack("data.tar.gz", directory);
    String recorded = Files.readString(released.file("hash.json"));
    assertThat(BindingStore.readAppliedIndex(directory.resolve("data").resolve("store")).index())
        .as("some data is only in the Raft log")
        .isPositive()
        .isLessThan(MAPPER.readTree(recorded).get("revision").longValue());

    try (SingleNodeCluster node = SingleNodeCluster.start(directory)) {
      assertContentHash(node, recorded);
      reportClocks(node);
      ArrayNode answers = MAPPER.createArrayNode();
      for (String query : Files.readAllLines(released.file("queries"))) {
        answers.addAll(runQuery(node, query));
      }
      ArrayNode expected = answers(released);
      assertThat(expected).hasSizeGreaterThan(500);
      assertThat(JsonKeyFilter.retainKnownKeys(answers, expected))
          .containsExactlyElementsOf(expected);
    }
  }

  /** Confirms the time since the recording, by which the lifetimes would otherwise be longer. */
  private static void reportClocks(SingleNodeCluster node) throws Exception {
    FeedOptions options = FeedOptions.DEFAULT.withSourceClock(System::currentTimeMillis);
    try (ServerList api = new ServerList(List.of(HostPort.parse(node.apiAddress())))) {
      for (SourceStatus source :
          new AdminClient(api, Duration.ofMinutes(1)).status().getSourcesList()) {
        FeederId feeder = new FeederId(source.getName(), "clock", 1);
        try (FeedStream stream = FeedStream.open(api, feeder, options, acked -> {})) {
          // The least delayed sample counts, so one slow commit changes no lifetime.
          for (int sample = 0; sample < 3; sample++) {
            var unused = stream.put(Item.newBuilder().setAlive(Alive.getDefaultInstance()).build());
            stream.flush();
          }
        }
      }
    }
  }

  @ParameterizedTest
  @MethodSource("bindery.released.Released#all")
  void snapshot_verifiesAndBootstrapsACluster(Released released) throws Exception {
    String snapshot = released.file("snapshot").toString();
    List<String> recorded = Files.readAllLines(released.file("snapshot.txt"));
    assertThat(command("snapshot", "verify", snapshot).out().lines()).containsAll(recorded);

    String data = directory.resolve("data").toString();
    CommandOutput restored =
        command("snapshot", "restore", snapshot, "--data", data, "--node", "n1");
    assertThat(restored.out().lines()).containsAll(recorded);
    try (SingleNodeCluster node = SingleNodeCluster.start(directory)) {
      JsonNode hash =
          MAPPER.readTree(command("hash", "-o", "json", "--server", node.apiAddress()).out());
      assertThat(recorded)
          .contains("bindings " + hash.get("bindings"), "leases " + hash.get("leases"));
    }
  }

  @ParameterizedTest
  @MethodSource("bindery.released.Released#all")
  void tailer_resumesFromItsPosition_withoutAResync(Released released) throws Exception {
    released.unpack("data.tar.gz", directory);
    released.unpack("follower.tar.gz", directory);
    Path leases = directory.resolve("kea-leases6.csv");
    Path position = directory.resolve("position");
    PositionFileRelocator.relocate(position, leases);

    List<String> rows = Files.readAllLines(leases);
    List<String> appended = rows.subList(rows.size() - APPENDED, rows.size());

    try (SingleNodeCluster node = SingleNodeCluster.start(directory)) {
      assertThat(tail(node, leases, position, () -> assertAnswered(node, appended)))
          .anyMatch(line -> line.startsWith("resuming from line " + (rows.size() - APPENDED) + ","))
          .last(InstanceOfAssertFactories.STRING)
          .contains("rows " + APPENDED + ", accepted " + APPENDED + ",")
          .endsWith("gaps 0, resyncs 0");
    }
  }

  private void assertAnswered(SingleNodeCluster node, List<String> rows) {
    for (String row : rows) {
      String lease = row.substring(0, row.indexOf(','));
      assertThat(runQuery(node, "address " + lease + " --base-time")).as(row).hasSize(1);
    }
  }

  /** Tails the lease file until the assertion passes; returns the tailer's messages. */
  private static List<String> tail(
      SingleNodeCluster node, Path leases, Path position, ThrowingRunnable until) throws Exception {
    TailerOptions options =
        new TailerOptions(
            "kea",
            "kea-csv",
            leases,
            true,
            Duration.ofMillis(20),
            Optional.of(position),
            Duration.ofSeconds(10));
    List<HostPort> api = List.of(HostPort.parse(node.apiAddress()));
    List<String> messages = new CopyOnWriteArrayList<>();
    try (ServerList servers = new ServerList(api);
        ServerList auxiliaryServers = new ServerList(api)) {
      LeaseFileTailer tailer =
          KeaTailerFactory.create(
              options,
              new KeaConfigMonitor(
                  Optional.empty(), Optional.empty(), List.of(), Map.of(), Scheduler.system()),
              false,
              servers,
              auxiliaryServers,
              messages::add,
              links -> {},
              FeederEnvironment.system());
      CompletableFuture<Void> finished =
          CompletableFuture.runAsync(
              () -> {
                try {
                  tailer.run();
                } catch (Exception e) {
                  throw new CompletionException(e);
                }
              },
              TestThreads.NEW_THREAD);
      await().untilAsserted(until);
      tailer.stop();
      finished.get(1, TimeUnit.MINUTES);
    }
    return messages;
  }
}

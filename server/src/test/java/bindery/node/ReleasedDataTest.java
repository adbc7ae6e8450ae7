package bindery.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.FreePorts;
import bindery.TestThreads;
import bindery.apiclient.ServerList;
import bindery.base.Scheduler;
import bindery.feeder.FeederEnvironment;
import bindery.feeder.tail.LeaseFileTailer;
import bindery.feeder.tail.TailerOptions;
import bindery.kea.KeaTailers;
import bindery.kea.config.KeaConfigMonitor;
import bindery.model.HostPort;
import bindery.released.AnswerTimeNormalizer;
import bindery.released.CommandOutput;
import bindery.released.HistoryComparison;
import bindery.released.JsonKeyFilter;
import bindery.released.NodeContent;
import bindery.released.NodeContentReader;
import bindery.released.PackagedNode;
import bindery.released.PositionFileRelocator;
import bindery.released.Released;
import bindery.store.BindingStore;
import bindery.store.row.Schema;
import bindery.v1.FoundLease;
import bindery.v1.LeaseHistoryResponse;
import bindery.v1.SourceStatus;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.assertj.core.api.InstanceOfAssertFactories;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks that this version opens the data directories, backups and tailer positions of every
 * release, and has the content of their references, also after {@code upgrade finalize}. See the
 * README of the recordings.
 *
 * <p>The nodes run in this JVM. If the system property {@code released.program} names an unpacked
 * package, that program runs the nodes and the snapshot commands instead.
 */
final class ReleasedDataTest {
  private static final JsonMapper MAPPER = JsonMapper.builder().build();
  private static final Optional<Path> PROGRAM =
      Optional.ofNullable(System.getProperty("released.program")).map(Path::of);

  /** The rows that Kea appended while the tailer was stopped. */
  private static final int APPENDED = 20;

  private static final int FIRST_LEVEL_WITH_TIMELINE = 6;
  private static final int DIFFERENCES_SHOWN = 5;

  // Several tests compare with each reference, which is parsed only once.
  private static final Map<Path, NodeContent> REFERENCES = new HashMap<>();

  @TempDir private Path directory = Path.of("");

  private record RunningNode(String api, String leasequery, Runnable stop)
      implements AutoCloseable {
    @Override
    public void close() {
      stop.run();
    }
  }

  /** Returns the releases whose data is converted when it is opened. */
  static List<Released> converted() throws IOException {
    return Released.selected().stream().filter(each -> each.level() < Schema.LEVEL_MIN).toList();
  }

  /** Returns the releases whose level this version runs. */
  static List<Released> unconverted() throws IOException {
    return Released.selected().stream().filter(each -> each.level() >= Schema.LEVEL_MIN).toList();
  }

  private static NodeContent reference(Released released, String name) throws IOException {
    Path file = released.file(name);
    if (!REFERENCES.containsKey(file)) {
      REFERENCES.put(file, NodeContent.load(file));
    }
    return Objects.requireNonNull(REFERENCES.get(file));
  }

  @AfterAll
  static void forgetReferences() {
    REFERENCES.clear();
  }

  @Test
  void recordings_coverEveryLevel() throws IOException {
    assertThat(Released.all().stream().map(Released::level).distinct())
        .contains(IntStream.rangeClosed(1, Schema.LEVEL_MIN).boxed().toArray(Integer[]::new));
  }

  @ParameterizedTest
  @MethodSource("bindery.released.Released#selected")
  @Tag("slow")
  void backup_isRestoredAndFinalized_andEqualsTheReference(Released released) throws Exception {
    String snapshot = released.file("snapshot").toString();
    List<String> recorded = Files.readAllLines(released.file("snapshot.txt"));
    assertThat(runProgram("snapshot", "verify", snapshot).out().lines()).containsAll(recorded);

    String data = directory.resolve("data").toString();
    CommandOutput restored =
        runProgram("snapshot", "restore", snapshot, "--data", data, "--node", "n1");
    assertThat(restored.out().lines()).containsAll(recorded);
    // A backup can be older than the last count of a hold, which the new leader soon repeats.
    NodeContent reference =
        reference(released, "snapshot.reference.gz")
            .withHoldCountsOf(reference(released, "data.reference.gz"));
    try (RunningNode node = startNode()) {
      finalizeUpgrade(node, released);
      try (NodeContentReader reader = new NodeContentReader(node.api())) {
        await().untilAsserted(() -> assertThat(reader.holds()).isEqualTo(reference.holds()));
      }
      NodeContent actual = read(node, released, reference);
      if (released.level() >= FIRST_LEVEL_WITH_TIMELINE) {
        assertEqualContent(actual, reference);
      } else {
        // The records begin with the upgrade, whose time decides why the later time is unknown.
        assertEqualContentUpToBackup(actual, reference, released);
      }
    }
  }

  @ParameterizedTest
  @MethodSource("unconverted")
  @Tag("slow")
  void killedNode_ofASupportedLevel_hasItsHashAndEqualsTheReference(Released released)
      throws Exception {
    unpackKilledNode(released);
    NodeContent reference = reference(released, "data.reference.gz");

    try (RunningNode node = startNode()) {
      ObjectNode expected = hashFields(Files.readString(released.file("hash.json")));
      ObjectNode actual = hashFields(command("hash", "-o", "json", "--server", node.api()).out());
      assertThat(JsonKeyFilter.retainKnownKeys(actual, expected)).isEqualTo(expected);
      assertEqualContent(read(node, released, reference), reference);
      assertRecordedAnswers(node, released);

      finalizeUpgrade(node, released);
      assertRecordedAnswers(node, released);
    }
  }

  @ParameterizedTest
  @MethodSource("converted")
  @Tag("slow")
  void stoppedNode_isConvertedAndFinalized_andEqualsTheReference(Released released)
      throws Exception {
    released.unpack("stopped.tar.gz", directory);
    NodeContent reference = reference(released, "data.reference.gz");

    try (RunningNode node = startNode()) {
      finalizeUpgrade(node, released);
      assertEqualContent(read(node, released, reference), reference);
      assertRecordedAnswers(node, released);
    }
    assertOldStoreIsKept(released);
  }

  @ParameterizedTest
  @MethodSource("converted")
  @Tag("slow")
  void killedNode_isConverted_andEqualsTheReferenceApartFromTheHistoryOfItsTail(Released released)
      throws Exception {
    unpackKilledNode(released);
    NodeContent reference = reference(released, "data.reference.gz");

    try (RunningNode node = startNode()) {
      // The store was last flushed for the backup, so everything after that is the tail.
      assertEqualContentUpToBackup(read(node, released, reference), reference, released);
      assertRecordedAnswers(node, released);
    }
    assertOldStoreIsKept(released);
  }

  @ParameterizedTest
  @MethodSource("bindery.released.Released#selected")
  void tailer_withoutAConvertedTail_resumesWithoutAResync(Released released) throws Exception {
    released.unpack(converted().contains(released) ? "stopped.tar.gz" : "data.tar.gz", directory);

    List<String> messages = tailAppendedRows(released, "resuming from ");

    int line = Files.readAllLines(directory.resolve("kea-leases6.csv")).size() - APPENDED;
    assertThat(messages)
        .anyMatch(message -> message.startsWith("resuming from line " + line + ","))
        .last(InstanceOfAssertFactories.STRING)
        .contains("rows " + APPENDED + ", accepted " + APPENDED + ",")
        .endsWith("gaps 0, resyncs 0");
  }

  @ParameterizedTest
  @MethodSource("converted")
  @Tag("slow")
  void tailer_afterAConvertedTail_runsOneCompleteResync(Released released) throws Exception {
    unpackKilledNode(released);

    List<String> messages = tailAppendedRows(released, "resynced: ");

    assertThat(messages)
        .noneMatch(message -> message.startsWith("resuming from"))
        .last(InstanceOfAssertFactories.STRING)
        .endsWith("resyncs 1");
    assertThat(directory.resolve("position.aside"))
        .as("a position that was unreadable")
        .doesNotExist();
  }

  /** Raises a lower level as an operator does, waits for the jobs, and verifies all rows. */
  private void finalizeUpgrade(RunningNode node, Released released) {
    if (released.level() < Schema.LEVEL_SUPPORTED) {
      String note = "upgrade: the cluster has level " + Schema.LEVEL_MIN;
      assertThat(health(node)).containsPattern("Note: .*" + note + ".* bindery upgrade finalize");
      assertThat(command("upgrade", "finalize", "--server", node.api()).err())
          .contains("now at level " + Schema.LEVEL_SUPPORTED);
    }

    try (NodeContentReader reader = new NodeContentReader(node.api())) {
      assertThat(reader.awaitJobs().getLevel()).isEqualTo(Schema.LEVEL_SUPPORTED);
      assertThat(reader.findFaults()).isEmpty();
    }
    assertThat(health(node)).doesNotContain("upgrade");
  }

  private String health(RunningNode node) {
    return CommandOutput.run(directory.resolve("state"), "health", "--server", node.api()).err();
  }

  private void unpackKilledNode(Released released) throws Exception {
    released.unpack("data.tar.gz", directory);
    JsonNode recorded = MAPPER.readTree(Files.readString(released.file("hash.json")));
    assertThat(BindingStore.readAppliedIndex(directory.resolve("data/store")).index())
        .as("some data is only in the Raft log")
        .isPositive()
        .isLessThan(recorded.get("revision").longValue());
  }

  private void assertOldStoreIsKept(Released released) {
    assertThat(directory.resolve("data/store-of-level-" + released.level())).isNotEmptyDirectory();
  }

  private RunningNode startNode() throws Exception {
    if (PROGRAM.isPresent()) {
      PackagedNode node = PackagedNode.start(PROGRAM.get(), directory, FreePorts::nextAddress);
      return new RunningNode(node.apiAddress(), node.leasequeryAddress(), node::close);
    }
    SingleNodeCluster node = SingleNodeCluster.start(directory);
    return new RunningNode(node.apiAddress(), node.leasequeryAddress(), node::close);
  }

  /** Runs a command that opens stored data, from the package if there is one. */
  private CommandOutput runProgram(String... arguments) throws Exception {
    return PROGRAM.isPresent()
        ? requireSuccess(PackagedNode.run(PROGRAM.get(), directory, arguments), arguments)
        : command(arguments);
  }

  private CommandOutput command(String... arguments) {
    return requireSuccess(CommandOutput.run(directory.resolve("state"), arguments), arguments);
  }

  private static CommandOutput requireSuccess(CommandOutput output, String... arguments) {
    assertThat(output.exit()).as("%s: %s", List.of(arguments), output.err()).isZero();
    return output;
  }

  /** Removes the fields that depend on where and when the hash was computed. */
  private static ObjectNode hashFields(String line) throws IOException {
    return ((ObjectNode) MAPPER.readTree(line)).without(List.of("server", "revision"));
  }

  private static NodeContent read(RunningNode node, Released released, NodeContent reference)
      throws Exception {
    assertThat(reference.leases()).hasSizeGreaterThan(500);
    assertThat(reference.histories()).hasSizeGreaterThan(500);
    try (NodeContentReader reader = new NodeContentReader(node.api())) {
      return reader.read(released.endTime(), reference.historyByAddress().keySet());
    }
  }

  private static void assertEqualContent(NodeContent actual, NodeContent reference) {
    SoftAssertions.assertSoftly(
        softly -> {
          assertSameItems(softly, actual.linesWithoutHistory(), reference.linesWithoutHistory());
          assertSameItems(
              softly,
              histories(actual, address -> true, UnaryOperator.identity()),
              histories(reference, address -> true, UnaryOperator.identity()));
        });
  }

  /**
   * Like {@link #assertEqualContent}, but the history of leases and times that the release's backup
   * lacks must only not contradict the reference.
   */
  private static void assertEqualContentUpToBackup(
      NodeContent actual, NodeContent reference, Released released) throws IOException {
    NodeContent backup = reference(released, "snapshot.reference.gz");
    Predicate<String> isInBackup = backup.historyByAddress()::containsKey;
    long lastItemMillis =
        backup.sources().stream().mapToLong(SourceStatus::getLastItemMillis).max().orElseThrow();
    long lastWholeSecond = TimeUnit.MILLISECONDS.toSeconds(lastItemMillis) - 1;
    UnaryOperator<LeaseHistoryResponse> upToBackup =
        history -> HistoryComparison.withIntervalsUntil(history, lastWholeSecond);
    SoftAssertions.assertSoftly(
        softly -> {
          assertSameItems(softly, actual.linesWithoutHistory(), reference.linesWithoutHistory());
          assertSameItems(
              softly,
              histories(actual, isInBackup, upToBackup),
              histories(reference, isInBackup, upToBackup));
          softly
              .assertThat(findContradictions(actual, reference).stream().limit(DIFFERENCES_SHOWN))
              .isEmpty();
        });
  }

  // A failure shows only the first items that differ, and not hundreds of equal ones.
  private static <T> void assertSameItems(
      SoftAssertions softly, List<T> actual, List<T> reference) {
    softly.assertThat(without(actual, reference)).as("not in the reference").isEmpty();
    softly.assertThat(without(reference, actual)).as("only in the reference").isEmpty();
    softly.assertThat(actual.size()).as("the number of items").isEqualTo(reference.size());
  }

  private static <T> List<T> without(List<T> items, List<T> removed) {
    return items.stream()
        .filter(Predicate.not(Set.copyOf(removed)::contains))
        .limit(DIFFERENCES_SHOWN)
        .toList();
  }

  private static List<LeaseHistoryResponse> histories(
      NodeContent content, Predicate<String> addresses, UnaryOperator<LeaseHistoryResponse> part) {
    return content.histories().stream()
        .filter(history -> addresses.test(history.getAddress()))
        .map(part)
        .toList();
  }

  private static List<String> findContradictions(NodeContent actual, NodeContent reference) {
    Map<String, LeaseHistoryResponse> expected = reference.historyByAddress();
    List<String> found = new ArrayList<>();
    for (LeaseHistoryResponse history : actual.histories()) {
      // If the reference has no record of an address, its empty range makes every second unknown.
      HistoryComparison.findContradiction(
              history,
              expected.getOrDefault(
                  history.getAddress(), LeaseHistoryResponse.getDefaultInstance()))
          .ifPresent(found::add);
    }
    return found;
  }

  /** Compares the leasequery answers. The sources must have reported their clocks. */
  private void assertRecordedAnswers(RunningNode node, Released released) throws IOException {
    ArrayNode answers = MAPPER.createArrayNode();
    for (String query : Files.readAllLines(released.file("queries"))) {
      answers.addAll(runQuery(node, query));
    }
    ArrayNode expected =
        MAPPER
            .createArrayNode()
            .addAll(released.answers().stream().map(AnswerTimeNormalizer::normalize).toList());
    assertThat(expected).hasSizeGreaterThan(500);
    assertThat(JsonKeyFilter.retainKnownKeys(answers, expected))
        .containsExactlyElementsOf(expected);
  }

  private List<JsonNode> runQuery(RunningNode node, String query) {
    List<String> arguments = new ArrayList<>(List.of("query"));
    arguments.addAll(List.of(query.split(" ")));
    arguments.addAll(List.of("-o", "json", "--server", node.leasequery()));
    return command(arguments.toArray(new String[0]))
        .out()
        .lines()
        .map(AnswerTimeNormalizer::normalize)
        .toList();
  }

  /**
   * Runs the recorded tailer against the unpacked data until it has printed a message with this
   * start, and its source has exactly the leases of the reference and of the appended rows.
   *
   * @return the tailer's messages
   */
  private List<String> tailAppendedRows(Released released, String awaited) throws Exception {
    released.unpack("follower.tar.gz", directory);
    Path leases = directory.resolve("kea-leases6.csv");
    Path position = directory.resolve("position");
    PositionFileRelocator.relocate(position, leases);

    Map<String, String> expected = clientsOfKea(reference(released, "data.reference.gz").leases());
    List<String> rows = Files.readAllLines(leases);
    for (String row : rows.subList(rows.size() - APPENDED, rows.size())) {
      String[] columns = row.split(",", 3);
      expected.put(columns[0], columns[1].replace(":", ""));
    }

    try (RunningNode node = startNode();
        NodeContentReader reader = new NodeContentReader(node.api())) {
      return tail(
          node,
          leases,
          position,
          messages -> {
            assertThat(messages).anyMatch(message -> message.startsWith(awaited));
            assertThat(reader.awaitJobs().getSourcesList())
                .anyMatch(source -> source.getName().equals("kea") && source.getFed());
            assertThat(clientsOfKea(reader.exportLeases())).isEqualTo(expected);
          });
    }
  }

  /** Returns the client of each lease of the source kea, by the lease's first address. */
  private static Map<String, String> clientsOfKea(List<FoundLease> leases) {
    Map<String, String> clients = new TreeMap<>();
    for (FoundLease lease : leases) {
      if (lease.getSourcesList().contains("kea")) {
        clients.put(lease.getLease().replaceFirst("/.*", ""), lease.getHolder().getClient());
      }
    }
    return clients;
  }

  /** Tails the lease file until the assertion passes; returns the tailer's messages. */
  private static List<String> tail(
      RunningNode node, Path leases, Path position, Consumer<List<String>> until) throws Exception {
    TailerOptions options =
        new TailerOptions(
            "kea",
            "kea-csv",
            leases,
            true,
            Duration.ofMillis(20),
            Optional.of(position),
            Duration.ofSeconds(10));
    List<HostPort> api = List.of(HostPort.parse(node.api()));
    List<String> messages = new CopyOnWriteArrayList<>();
    try (ServerList servers = new ServerList(api);
        ServerList auxiliaryServers = new ServerList(api)) {
      LeaseFileTailer tailer =
          KeaTailers.create(
              options,
              new KeaConfigMonitor(
                  Optional.empty(), Optional.empty(), List.of(), Map.of(), Scheduler.system()),
              servers,
              auxiliaryServers,
              messages::add,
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
      await().untilAsserted(() -> until.accept(messages));
      tailer.runtime().stop();
      finished.get(1, TimeUnit.MINUTES);
    }
    return messages;
  }
}

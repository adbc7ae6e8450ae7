package bindery.cli.feed;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.FreePorts;
import bindery.cli.CommandRun;
import bindery.cli.StubApiNode;
import bindery.v1.ItemResult;
import bindery.v1.ItemResult.Outcome;
import bindery.v1.JobStatus;
import bindery.v1.RejectReason;
import bindery.v1.StatusResponse;
import io.grpc.Status;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

public final class FeedJsonCommandTest {
  private final StubApiNode node;

  FeedJsonCommandTest() throws IOException {
    node = StubApiNode.start();
  }

  @AfterEach
  void stop() {
    node.close();
  }

  /** Returns a put line for the {@code n}th client and address. */
  private static String put(int n) {
    return ("{\"op\":\"put\",\"client\":\"0003000102005e20%04x\",\"address\":\"2001:db8:a::%x\","
            + "\"iaid\":1,\"preferred\":3600,\"valid\":7200,\"cltt\":1764000000}\n")
        .formatted(n, n);
  }

  private CommandRun feed(String input) {
    return CommandRun.with(Map.of(), input, "feed", "json", "-", "--server", node.address());
  }

  @Test
  void feed_validLines_areAcceptedAndCounted() {
    CommandRun run = feed(put(1) + "\n" + put(2));

    assertThat(run.exit()).isZero();
    assertThat(run.out()).isEmpty();
    assertThat(run.err())
        .contains("read 2 lines, accepted 2, already known 0, rejected 0")
        .contains("lines/s");
    assertThat(node.exchanges).hasSize(2).noneMatch(exchange -> exchange.getCopy());
  }

  @Test
  void feed_lastLineWithoutNewline_isFed() {
    CommandRun run = feed(put(1).strip());

    assertThat(run.exit()).isZero();
    assertThat(node.exchanges).hasSize(1);
  }

  @Test
  void feed_badLine_isReportedByNumberAndSkipped() {
    CommandRun run = feed(put(1) + "{\"op\":\"putt\"}\n" + put(3));

    assertThat(run.exit()).isEqualTo(8);
    assertThat(run.err())
        .contains("-:2: op: \"putt\" (expected put, end or seen)")
        .contains("read 3 lines, accepted 2, already known 0, rejected 1");
    assertThat(node.exchanges).hasSize(2);
  }

  @Test
  void feed_rejectedByCluster_reportsLineNumbers() {
    node.setResultFunction(
        exchange ->
            Optional.of(
                ItemResult.newBuilder()
                    .setOutcome(Outcome.REJECTED)
                    .setReason(RejectReason.UNKNOWN_LINK)
                    .setMessage("no link x")
                    .build()));

    CommandRun run = feed(put(1) + put(1).replace("a::1", "a::2"));

    assertThat(run.exit()).isEqualTo(8);
    assertThat(run.err())
        .contains("-:1-2: no link x [UNKNOWN_LINK]")
        .contains("accepted 0, already known 0, rejected 2");
  }

  @Test
  void feed_staleLeases_areCountedWithoutError() {
    node.setResultFunction(
        exchange ->
            Optional.of(
                ItemResult.newBuilder().setOutcome(Outcome.STALE).addStaleLeases(1).build()));

    CommandRun run = feed(put(1) + put(1).replace("a::1", "a::2"));

    assertThat(run.exit()).isZero();
    assertThat(run.err()).contains("read 2 lines, accepted 1, already known 1, rejected 0");
  }

  @Test
  void feed_manyBadLines_areReportedUpToLimitAndCounted() {
    CommandRun run = feed("x\n".repeat(250));

    assertThat(run.exit()).isEqualTo(8);
    assertThat(run.err().lines().filter(line -> line.startsWith("-:"))).hasSize(100);
    assertThat(run.err())
        .contains("further rejected lines are counted but not shown")
        .contains("rejected 250");
  }

  @Test
  void feed_eachRun_usesNewEpoch() {
    long before = System.currentTimeMillis();

    feed(put(1));

    assertThat(node.opens).hasSize(1);
    assertThat(node.opens.get(0).getSource()).isEqualTo("json");
    assertThat(node.opens.get(0).getFeeder()).isEqualTo("json");
    assertThat(node.opens.get(0).getEpoch()).isGreaterThanOrEqualTo(before);
  }

  @Test
  void options_omitted_comeFromEnvironmentAndFlagsWin() {
    Map<String, String> environment =
        Map.of("BINDERY_SOURCE", "east", "BINDERY_FEEDER", "f1", "BINDERY_SERVER", node.address());

    CommandRun run = CommandRun.with(environment, put(1), "feed", "json", "-", "--feeder", "f2");

    assertThat(run.exit()).as(run.err()).isZero();
    assertThat(node.opens.get(0).getSource()).isEqualTo("east");
    assertThat(node.opens.get(0).getFeeder()).isEqualTo("f2");
  }

  @Test
  void help_anyCommand_listsEnvironmentVariables() {
    assertThat(CommandRun.of("feed", "json", "--help").out())
        .contains("[BINDERY_SERVER]")
        .contains("[BINDERY_SOURCE]")
        .contains("relay_source");
    assertThat(CommandRun.of("query", "relay", "--help").out()).contains("[BINDERY_QUERY_SERVER]");
  }

  @Test
  void environmentVariable_unknown_printsWarning() {
    Map<String, String> environment =
        Map.of(
            "BINDERY_SORCE", "east",
            "BINDERY_JAVA_OPTS", "-Xmx1g",
            "BINDERY_QUERY_SERVER", "[::1]:547",
            "BINDERY_SERVER", node.address());

    CommandRun run = CommandRun.with(environment, put(1), "feed", "json", "-");

    assertThat(run.exit()).as(run.err()).isZero();
    assertThat(run.err().lines().filter(line -> line.startsWith("Warning")))
        .singleElement()
        .asString()
        .contains("unknown environment variable BINDERY_SORCE", "did you mean BINDERY_SOURCE?");
  }

  @Test
  void removedVariable_isNamedAsRemoved() {
    Map<String, String> environment =
        Map.of("BINDERY_KEA_HA_LISTEN", "127.0.0.1:8765", "BINDERY_SERVER", node.address());

    CommandRun run = CommandRun.with(environment, put(1), "feed", "json", "-");

    assertThat(run.err()).contains("BINDERY_KEA_HA_LISTEN (it was removed in version 3.0.0");
  }

  @Test
  void feed_firstServerDown_failsOver() throws IOException {
    CommandRun run =
        CommandRun.with(
            Map.of(),
            put(1),
            "feed",
            "json",
            "-",
            "--server",
            closedPort(),
            "--server",
            node.address());

    assertThat(run.exit()).as(run.err()).isZero();
  }

  @Test
  void feed_noServer_exits7() throws IOException {
    CommandRun run =
        CommandRun.with(
            Map.of(), put(1), "feed", "json", "-", "--server", closedPort(), "--timeout", "3s");

    assertThat(run.exit()).isEqualTo(7);
    assertThat(run.err())
        .contains("Error: ")
        .contains("no progress")
        .contains("Connection refused")
        .doesNotContain("\tat ");
  }

  @Test
  void feed_serverNeverResponds_exitsAfterTimeout() {
    node.stopResponding();
    CommandRun run =
        CommandRun.with(
            Map.of(),
            put(1),
            "feed",
            "json",
            "-",
            "--server",
            node.address(),
            "--timeout",
            "300ms");

    assertThat(run.exit()).isEqualTo(7);
    // Shorter than the default of ten seconds per server.
    assertThat(run.err())
        .containsPattern(
            "no progress for 300 ms; last .*no feed session opened within \\d{3,4} ms");
  }

  @Test
  void feed_fenced_exits5WithHint() {
    node.refuseWith(Status.FAILED_PRECONDITION.withDescription("epoch 7 is held"));

    CommandRun run = feed(put(1));

    assertThat(run.exit()).isEqualTo(5);
    assertThat(run.err()).contains("epoch 7 is held").contains("--feeder");
  }

  @Test
  void feed_file_errorsIncludeFileName(@TempDir Path directory) throws IOException {
    Path file = Files.writeString(directory.resolve("updates.json"), put(1) + "nonsense\n");

    CommandRun run = CommandRun.of("feed", "json", file.toString(), "--server", node.address());

    assertThat(run.exit()).isEqualTo(8);
    assertThat(run.err()).contains(file + ":2: not JSON");
  }

  @Test
  void feed_missingFile_exits1WithPath() {
    CommandRun run = CommandRun.of("feed", "json", "/nowhere/x.json", "--server", node.address());

    assertThat(run.exit()).isEqualTo(1);
    assertThat(run.err()).contains("no such file: /nowhere/x.json");
  }

  @Test
  void feed_directory_exits1WithPath(@TempDir Path directory) {
    for (String subcommand : List.of("json", "kea-csv")) {
      CommandRun run =
          CommandRun.of("feed", subcommand, directory.toString(), "--server", node.address());

      assertThat(run.exit()).as(subcommand).isEqualTo(1);
      assertThat(run.err()).as(subcommand).contains(directory + ": is a directory");
    }
  }

  @Test
  void feed_badArguments_reportExpectedValues() {
    assertThat(CommandRun.of("feed", "json").exit()).isEqualTo(2);
    CommandRun name = CommandRun.of("feed", "json", "-", "--source", "a b");
    assertThat(name.exit()).isEqualTo(2);
    assertThat(name.err()).contains("--source").contains("expected 1..64");
    CommandRun server = CommandRun.of("feed", "json", "-", "--server", "x:99999");
    assertThat(server.exit()).isEqualTo(2);
    assertThat(server.err()).contains("a port in 1..65535");
    assertThat(CommandRun.of("feed", "json", "-", "--timeout", "5").err()).contains("30s");
  }

  public static String closedPort() throws IOException {
    return FreePorts.nextAddress();
  }

  @Test
  void feedSync_validLines_areSentBetweenBeginAndEnd() {
    CommandRun run =
        CommandRun.with(
            Map.of(), put(1) + put(2), "feed", "json", "-", "--sync", "--server", node.address());

    assertThat(run.exit()).as(run.err()).isZero();
    assertThat(node.items).hasSize(4);
    assertThat(node.items.get(0).hasBeginSync()).isTrue();
    assertThat(node.items.get(3).getEndSync().getIncomplete()).isFalse();
    assertThat(node.items.get(3).hasEndSync()).isTrue();
    assertThat(run.err())
        .contains("read 2 lines, accepted 2, already known 0, rejected 0")
        .contains("bindery source list");
  }

  private String sweepSummaryFor(
      JobStatus.Kind kind, int live, int toRemove, JobStatus... earlier) {
    node.setStatus(
        StatusResponse.newBuilder()
            .addAllJobs(List.of(earlier))
            .addJobs(
                JobStatus.newBuilder()
                    .setSource("json")
                    .setKind(kind)
                    .setLive(live)
                    .setGoing(toRemove))
            .build());
    CommandRun run =
        CommandRun.with(
            Map.of(), put(1), "feed", "json", "-", "--sync", "--server", node.address());
    assertThat(run.exit()).as(run.err()).isZero();
    return run.err();
  }

  @Test
  void feedSync_finished_reportsRemovedLeaseCount() {
    assertThat(sweepSummaryFor(JobStatus.Kind.SWEEPING, 9_000, 0))
        .contains("Resync finished. No lease was removed.");
    assertThat(sweepSummaryFor(JobStatus.Kind.SWEEPING, 9_000, 17))
        .contains("Resync finished. Removing 17 leases not found in the input.");
    assertThat(sweepSummaryFor(JobStatus.Kind.SWEEP_HELD, 9_000, 8_000))
        .containsSubsequence(
            "it would remove 8000 of 9000 leases", "stop Kea", "bindery source accept-sweep json");
  }

  @Test
  void feedSync_duringHold_reportsItsOwnRemovalsOrElseTheHold() {
    JobStatus hold =
        JobStatus.newBuilder()
            .setSource("json")
            .setKind(JobStatus.Kind.SWEEP_HELD)
            .setLive(900)
            .setGoing(40)
            .build();

    assertThat(sweepSummaryFor(JobStatus.Kind.SWEEPING, 900, 17, hold)).contains("Removing 17");
    assertThat(sweepSummaryFor(JobStatus.Kind.SWEEPING, 900, 0, hold))
        .contains("40 of 900 leases", "on hold");
  }

  @Test
  void feedSync_lineRejected_removesNothing() {
    CommandRun run =
        CommandRun.with(
            Map.of(), put(1) + "{}\n", "feed", "json", "-", "--sync", "--server", node.address());

    assertThat(run.exit()).isEqualTo(8);
    assertThat(node.items.get(2).getEndSync().getIncomplete()).isTrue();
    assertThat(run.err())
        .contains("the resync removed no leases, because some lines could not be fed");
  }

  @Test
  void feedSync_endRejected_exits8() {
    node.rejectEndSync();
    CommandRun run =
        CommandRun.with(
            Map.of(), put(1), "feed", "json", "-", "--sync", "--server", node.address());

    assertThat(run.exit()).isEqualTo(8);
    assertThat(run.err()).contains("NO_SYNC_OPEN").doesNotContain("Resync finished");
  }

  // The input is valid, so the message must not send the user looking for a bad line.
  @Test
  void feedSync_connectionFails_doesNotBlameInput() throws IOException {
    CommandRun run =
        CommandRun.with(
            Map.of(),
            put(1),
            "feed",
            "json",
            "-",
            "--sync",
            "--timeout",
            "1s",
            "--server",
            closedPort());

    assertThat(run.exit()).isEqualTo(7);
    assertThat(run.err())
        .contains("the cluster did not acknowledge the end of the resync")
        .doesNotContain("fix the input");
  }
}

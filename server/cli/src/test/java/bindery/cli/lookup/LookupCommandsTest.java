package bindery.cli.lookup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import bindery.cli.CommandRun;
import bindery.lookup.LeaseWorkbook;
import bindery.v1.ExportLeasesRequest;
import bindery.v1.FindLeasesRequest;
import bindery.v1.FoundLease;
import bindery.v1.HoldingPeriod;
import bindery.v1.LeaseHistoryRequest;
import bindery.v1.LeaseHistoryResponse;
import bindery.v1.LeaseHolder;
import bindery.v1.LeaseKind;
import bindery.v1.LeasesResponse;
import bindery.v1.ListRelaysRequest;
import bindery.v1.ListRelaysResponse;
import bindery.v1.LookupGrpc;
import bindery.v1.LookupSummary;
import bindery.v1.RequestorQuery;
import bindery.v1.UnknownInterval;
import bindery.v1.VacantInterval;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the output and exit codes of the lookup commands against a scripted node. */
final class LookupCommandsTest {
  private static final long TIME = 1_773_756_000;
  private static final LeaseHolder HOLDER =
      LeaseHolder.newBuilder()
          .setClient("00030001020000000001")
          .setHostname("=cmd|' /c calc'!A1\n\u001b[2J")
          .addInterfaceIds("a,\"b\"")
          .addInterfaceIds("@sum(1)")
          .build();
  private static final FoundLease LEASE =
      FoundLease.newBuilder()
          .setKind(LeaseKind.ADDRESS)
          .setLease("2001:db8::1")
          .setHolder(HOLDER)
          .setIaid(-1)
          .setCltt(TIME)
          .setPreferredEnd(TIME + 60)
          .addSources("kea")
          .build();
  private static final LeasesResponse ONE_LEASE =
      LeasesResponse.newBuilder().addLeases(LEASE).build();

  private volatile FindLeasesRequest lastFind = FindLeasesRequest.getDefaultInstance();
  private volatile Consumer<StreamObserver<LeasesResponse>> script = StreamObserver::onCompleted;
  private volatile LeaseHistoryResponse history = LeaseHistoryResponse.getDefaultInstance();
  private volatile ListRelaysResponse relays = ListRelaysResponse.getDefaultInstance();
  private final Server node;

  LookupCommandsTest() throws IOException {
    node =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(new ScriptedLookup())
            .build()
            .start();
  }

  private final class ScriptedLookup extends LookupGrpc.LookupImplBase {
    @Override
    public void findLeases(FindLeasesRequest request, StreamObserver<LeasesResponse> out) {
      lastFind = request;
      out.onNext(
          LeasesResponse.newBuilder()
              .addInterpretations("this")
              .addInterpretations("that")
              .build());
      script.accept(out);
    }

    @Override
    public void exportLeases(ExportLeasesRequest request, StreamObserver<LeasesResponse> out) {
      script.accept(out);
    }

    @Override
    public void streamLeaseHistory(
        LeaseHistoryRequest request, StreamObserver<LeaseHistoryResponse> out) {
      out.onNext(history.toBuilder().setSummary(history.getSummary()).build()); // ends the stream
      out.onCompleted();
    }

    @Override
    public void listRelays(ListRelaysRequest request, StreamObserver<ListRelaysResponse> out) {
      out.onNext(relays);
      out.onCompleted();
    }
  }

  @AfterEach
  void stop() {
    node.shutdownNow();
  }

  private CommandRun run(String... arguments) {
    String address = "127.0.0.1:" + node.getPort();
    // Listed twice, so that a command that fails over would repeat its output.
    return CommandRun.with(Map.of("BINDERY_SERVER", address + "," + address), "", arguments);
  }

  private void answer(LookupSummary.Builder summary) {
    script =
        out -> {
          for (int i = 0; i < summary.getResults(); i++) {
            out.onNext(ONE_LEASE);
          }
          out.onNext(LeasesResponse.newBuilder().setSummary(summary).build());
          out.onCompleted();
        };
  }

  @Test
  void relayList_withoutRelayData_doesNotDenyThatClientsUseRelays() {
    relays =
        ListRelaysResponse.newBuilder()
            .setBindings(60)
            .setSummary(LookupSummary.getDefaultInstance())
            .build();

    CommandRun run = run("relay", "list");

    assertThat(run.exit()).as(run.err()).isZero();
    assertThat(run.err())
        .contains("relay data is stored for 0 of 60 bindings")
        .contains("a next hop only if the client also has a leased address")
        .doesNotContain("came through a relay");
  }

  @Test
  void relayList_showsTheRefusedLinks() {
    relays =
        ListRelaysResponse.newBuilder()
            .addLastQueries(
                RequestorQuery.newBuilder()
                    .setOutcome("answered")
                    .addRefusedLinks("2001:db8:ff::7"))
            .setSummary(LookupSummary.getDefaultInstance())
            .build();

    assertThat(run("relay", "list").lines())
        .anyMatch(line -> line.endsWith("refused links (NotConfigured): 2001:db8:ff::7"));
    assertThat(run("relay", "list", "-o", "json").lines())
        .singleElement()
        .asString()
        .contains("\"refused_links\":[\"2001:db8:ff::7\"]");
  }

  @Test
  void export_clientText_staysTextInCsvAndJson() throws IOException {
    answer(LookupSummary.newBuilder().setResults(1));

    assertThat(run("lease", "export").lines())
        .containsExactly(
            LeaseFields.CSV_HEADER,
            "2001:db8::1,address,00030001020000000001,,'=cmd|' /c calc'!A1\\n\\u001b[2J,,,,,"
                + "\"a,\"\"b\"\";'@sum(1)\",,4294967295,2026-03-17T14:00:00Z,2026-03-17T14:01:00Z,,"
                + "false,kea,,false");
    JsonNode json = new ObjectMapper().readTree(run("lease", "export", "-o", "json").out());
    assertThat(json.get("hostname").asText()).isEqualTo(HOLDER.getHostname());
    assertThat(json.get("valid_until").isNull()).isTrue();
  }

  @Test
  void export_toFile_isPrivateAndNeverOverwrites(@TempDir Path directory) throws IOException {
    answer(LookupSummary.newBuilder().setResults(2));
    Path file = directory.resolve("leases.jsonl");

    assertThat(run("lease", "export", file.toString()).exit()).isZero();

    assertThat(Files.readAllLines(file))
        .containsExactly(LeaseFields.json(LEASE), LeaseFields.json(LEASE));
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
        .isEqualTo("rw-------");
    assertThat(run("lease", "export", file.toString()).err()).contains("already exists");
  }

  @ParameterizedTest
  @ValueSource(strings = {"UNAVAILABLE", "OK"})
  void export_brokenStream_neverLooksComplete(String end, @TempDir Path directory) {
    script =
        out -> {
          out.onNext(ONE_LEASE);
          if (end.equals("UNAVAILABLE")) {
            out.onError(Status.UNAVAILABLE.asRuntimeException());
          } else {
            out.onCompleted();
          }
        };

    CommandRun piped = run("lease", "export", "-o", "json");
    CommandRun saved = run("lease", "export", directory + "/leases.csv");

    assertThat(piped.exit()).isEqualTo(6);
    assertThat(piped.err()).contains("the export is incomplete");
    assertThat(piped.lines())
        .containsExactly(LeaseFields.json(LEASE), LeaseExportCommand.INCOMPLETE_MARKER);
    assertThatThrownBy(() -> new ObjectMapper().readTree(piped.lines().get(1)))
        .isInstanceOf(IOException.class);
    assertThat(saved.exit()).isEqualTo(6);
    assertThat(directory).isEmptyDirectory();
  }

  // On a busy machine, the timeout may pass before the lease arrives.
  @Test
  void export_nodeStopsSending_failsAfterTheTimeout() {
    script = out -> out.onNext(ONE_LEASE);

    CommandRun piped = run("lease", "export", "--timeout", "1s");

    assertThat(piped.exit()).isIn(6, 7);
    assertThat(piped.err()).contains("within 1s");
    assertThat(piped.lines()).endsWith(LeaseExportCommand.INCOMPLETE_MARKER);
  }

  @Test
  void find_exitCode_distinguishesCertainFromUncertainResults() {
    answer(LookupSummary.newBuilder().setResults(1));
    CommandRun found = run("lease", "find", "02", "00", "00", "00", "00", "01");
    assertThat(found.exit()).isZero();
    assertThat(found.out()).contains("forever", "interface-id @sum(1)").doesNotContain("\u001b");
    assertThat(found.err()).contains("1 lease found for 02 00 00 00 00 01 (as this, that)");
    assertThat(lastFind.getAny()).isEqualTo("02 00 00 00 00 01");

    answer(LookupSummary.newBuilder().setResults(1).setTruncated(true));
    assertThat(run("lease", "find", "::/0").exit()).isEqualTo(6);

    answer(LookupSummary.newBuilder().setExpiredOmitted(1));
    CommandRun empty = run("lease", "find", "--hostname", "pc7");
    assertThat(empty.exit()).isEqualTo(4);
    assertThat(empty.err()).contains("nothing found for pc7 (as this, that)", "--expired");
    assertThat(run("lease", "find", "pc7", "--verbose").err())
        .startsWith("searched for this\nsearched for that\n");

    answer(LookupSummary.newBuilder().addWarnings("source kea is silent"));
    CommandRun uncertain = run("lease", "find", "::1");
    assertThat(uncertain.exit()).isEqualTo(6);
    assertThat(uncertain.err()).contains("incomplete", "Warning: source kea is silent");
  }

  @Test
  void find_invalidArguments_exit2() {
    script =
        out -> out.onError(Status.INVALID_ARGUMENT.withDescription("bad").asRuntimeException());
    assertThat(run("lease", "find", "x")).isEqualTo(new CommandRun(2, "", "Error: bad\n"));
    assertThat(run("lease", "find").err()).contains("nothing to search for");
    assertThat(run("lease", "find", "::1", "--hostname", "a").err()).contains("more than one");
    assertThat(run("lease", "0200.0000.0001").err()).contains("bindery lease find 0200.0000.0001");
  }

  @Test
  void history_unknownTime_isNeverPrintedAsNobody() {
    LeaseHistoryResponse at =
        LeaseHistoryResponse.newBuilder()
            .setAddress("2001:db8::1")
            .setFrom(TIME)
            .setTo(TIME)
            .build();
    history =
        at.toBuilder()
            .addUnknown(
                UnknownInterval.newBuilder()
                    .setFrom(TIME)
                    .setUntil(TIME)
                    .setDescription("source kea was silent"))
            .build();
    CommandRun unknown = run("lease", "history", "2001:db8::1");
    assertThat(unknown.exit()).isEqualTo(6);
    assertThat(unknown.out() + unknown.err())
        .contains(
            "source kea was silent", "does not know who held 2001:db8::1 at 2026-03-17T14:00:00Z")
        .doesNotContain("nobody");

    history =
        at.toBuilder().addVacant(VacantInterval.newBuilder().setFrom(TIME).setUntil(TIME)).build();
    CommandRun vacant = run("lease", "history", "2001:db8::1");
    assertThat(vacant.exit()).isEqualTo(4);
    assertThat(vacant.err()).contains("nobody held 2001:db8::1 at 2026-03-17T14:00:00Z");
    assertThat(run("lease", "history", "2001:db8::1", "--at", "").exit()).isEqualTo(2);
  }

  private static UnknownInterval.Builder unknown(long from, long until, String reason) {
    return UnknownInterval.newBuilder()
        .setFrom(TIME + from)
        .setUntil(TIME + until)
        .setDescription(reason);
  }

  @Test
  void history_unknownTimes_areNotesOfTheirHolderOrShareARow() {
    HoldingPeriod.Builder period =
        HoldingPeriod.newBuilder()
            .setHolder(LEASE.getHolder())
            .setSince(TIME + 20)
            .setUntil(TIME + 40)
            .setEnd(HoldingPeriod.End.RELEASED);
    history =
        LeaseHistoryResponse.newBuilder()
            .addPeriods(period)
            .addUnknown(unknown(0, 9, "first"))
            .addUnknown(unknown(10, 25, "second"))
            .addUnknown(unknown(30, 31, "third"))
            .build();

    CommandRun range = run("lease", "history", "2001:db8::1");

    assertThat(range.exit()).isZero();
    assertThat(
            range.lines().stream()
                .map(line -> line.replace("2026-03-17T14:00:", "").replaceAll(" +", " ")))
        .containsSequence(
            "00Z 19Z unknown -",
            " first",
            " second",
            "20Z 40Z " + LEASE.getHolder().getClient() + " released",
            " unknown from 20Z to 25Z: second",
            " unknown from 30Z to 31Z: third");

    history = history.toBuilder().setPeriods(0, period.setUncertain(true)).build();
    CommandRun uncertain = run("lease", "history", "2001:db8::1");
    assertThat(uncertain.exit()).isEqualTo(6);
    assertThat(uncertain.out()).contains("last known holder " + LEASE.getHolder().getClient());
  }

  @Test
  void history_atAnUnknownSecond_rowSpansOnlyThatSecond() {
    history =
        LeaseHistoryResponse.newBuilder()
            .addPeriods(
                HoldingPeriod.newBuilder()
                    .setHolder(LEASE.getHolder())
                    .setSince(TIME + 20)
                    .setUntil(TIME + 40)
                    .setUncertain(true))
            .addUnknown(unknown(30, 30, "a gap"))
            .build();

    CommandRun run = run("lease", "history", "2001:db8::1");

    assertThat(run.out().replace("2026-03-17T14:00:", "").replaceAll(" +", " "))
        .contains("\n30Z 30Z unknown -\n")
        .contains("last known holder " + LEASE.getHolder().getClient() + " from 20Z until 40Z");
  }

  @Test
  void export_duringAFirstResync_exits6() {
    answer(
        LookupSummary.newBuilder().setResults(1).addWarnings("source kea is in its first resync"));

    assertThat(run("lease", "export").exit()).isEqualTo(6);
  }

  @Test
  void export_xlsx_needsAFile(@TempDir Path directory) throws IOException {
    answer(LookupSummary.newBuilder().setResults(1));
    Path file = directory.resolve("leases.XLSX");

    assertThat(run("lease", "export", "-o", "xlsx").exit()).isEqualTo(2);
    assertThat(run("lease", "export", file.toString()).exit()).isZero();
    assertThat(sheet(file, 1)).contains(";@sum(1)</t>").doesNotContain("<f>", "<v>");
  }

  @Test
  void workbook_keepsEveryValueAsText_andContinuesInANewSheet(@TempDir Path directory)
      throws IOException {
    FoundLease lease =
        LEASE.toBuilder()
            .setHolder(
                LeaseHolder.newBuilder()
                    .setClient("0003000102005e200001")
                    .addInterfaceIds("1/1/3")
                    .setHostname("<_x0041_"))
            .build();
    Path file = directory.resolve("leases.xlsx");
    try (OutputStream out = Files.newOutputStream(file)) {
      LeaseWorkbook workbook = new LeaseWorkbook(out, 3);
      workbook.add(List.of(lease));
      workbook.add(List.of(lease, lease));
      workbook.finish();
    }

    assertThat(sheet(file, 1).split("<row ", -1)).hasSize(4);
    assertThat(sheet(file, 2))
        .contains(
            "<t>lease</t>",
            "<t>0003000102005e200001</t>",
            "<t>1/1/3</t>",
            "<t>&lt;_x005F_x0041_</t>");
  }

  private static String sheet(Path workbook, int number) throws IOException {
    try (ZipFile zip = new ZipFile(workbook.toFile())) {
      return new String(
          zip.getInputStream(zip.getEntry("xl/worksheets/sheet" + number + ".xml")).readAllBytes(),
          StandardCharsets.UTF_8);
    }
  }
}

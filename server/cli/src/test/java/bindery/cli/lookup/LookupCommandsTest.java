package bindery.cli.lookup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import bindery.cli.CommandRun;
import bindery.v1.ExportLeasesRequest;
import bindery.v1.FindLeasesRequest;
import bindery.v1.FoundLease;
import bindery.v1.LeaseHistoryRequest;
import bindery.v1.LeaseHistoryResponse;
import bindery.v1.LeaseHolder;
import bindery.v1.LeaseKind;
import bindery.v1.LeasesResponse;
import bindery.v1.LookupGrpc;
import bindery.v1.LookupSummary;
import bindery.v1.UnknownInterval;
import bindery.v1.VacantInterval;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.grpc.Server;
import io.grpc.Status;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.function.Consumer;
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
    public void getLeaseHistory(
        LeaseHistoryRequest request, StreamObserver<LeaseHistoryResponse> out) {
      out.onNext(history);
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
  void export_clientText_staysTextInCsvAndJson() throws IOException {
    answer(LookupSummary.newBuilder().setResults(1));

    assertThat(run("lease", "export").lines())
        .containsExactly(
            LeaseFields.CSV_HEADER,
            "2001:db8::1,address,00030001020000000001,,'=cmd|' /c calc'!A1\\n\\u001b[2J,,,,,"
                + "\"a,\"\"b\"\";'@sum(1)\",,4294967295,2026-03-17T14:00:00Z,2026-03-17T14:01:00Z,,"
                + "false,kea");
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
    assertThat(found.err()).contains("1 lease found for this or that");
    assertThat(lastFind.getValue()).isEqualTo("02 00 00 00 00 01");

    answer(LookupSummary.newBuilder().setResults(1).setTruncated(true));
    assertThat(run("lease", "find", "::/0").exit()).isEqualTo(6);

    answer(LookupSummary.newBuilder().setExpiredOmitted(1));
    CommandRun empty = run("lease", "find", "--hostname", "pc7");
    assertThat(empty.exit()).isEqualTo(4);
    assertThat(empty.err()).contains("nothing found for this or that", "--expired");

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
}

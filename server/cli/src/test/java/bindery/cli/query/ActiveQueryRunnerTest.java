package bindery.cli.query;

import static bindery.query.QueryStoreFixture.NOW;
import static bindery.query.QueryStoreFixture.address;
import static bindery.query.QueryStoreFixture.delegated;
import static bindery.query.QueryStoreFixture.exchange;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.cli.CommandRun;
import bindery.cli.OneShotLeasequeryServer;
import bindery.cli.StubLeasequeryServer;
import bindery.command.ExitCode;
import bindery.leasequery.ActiveServersFixture;
import bindery.log.v1.Lease;
import bindery.model.Duid;
import bindery.query.QueryStoreFixture;
import bindery.wire.MessageBuilder;
import java.io.IOException;
import java.io.StringWriter;
import java.io.Writer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code bindery query --follow} against real leasequery listeners. */
final class ActiveQueryRunnerTest {
  private static final String LINK = "2001:db8:a::1";

  private QueryStoreFixture store;
  private ActiveServersFixture listeners;

  @BeforeEach
  void start(@TempDir Path directory) throws IOException {
    store =
        QueryStoreFixture.open(directory)
            .link("a", List.of("2001:db8:a::/64"), List.of("3fff::/32"))
            .feed(exchange(1, "a").addLeases(address("2001:db8:a::1", 3_600, 7_200)));
    listeners = new ActiveServersFixture(store, 2);
  }

  @AfterEach
  void close() {
    listeners.close();
    store.close();
  }

  private String[] arguments(String... more) {
    List<String> all = new ArrayList<>(List.of("query", "link", LINK, "--follow"));
    all.addAll(List.of("--duid", "000300010a0b"));
    listeners.addresses().forEach(server -> all.addAll(List.of("--server", server)));
    all.addAll(List.of(more));
    return all.toArray(new String[0]);
  }

  /** Collects output until the test simulates a closed pipe. */
  private static final class ClosableOutput extends Writer {
    private final StringWriter text = new StringWriter();
    private volatile boolean isClosed;

    @Override
    public void write(char[] characters, int from, int count) throws IOException {
      if (isClosed) {
        throw new IOException("nobody reads any more");
      }
      text.write(characters, from, count);
    }

    @Override
    public void flush() {}

    @Override
    public void close() {}

    @Override
    public String toString() {
      return text.toString();
    }
  }

  private void stopCommand(Thread command, ClosableOutput out) throws InterruptedException {
    out.isClosed = true;
    store.at(NOW + 30).feed(exchange(9, "a").addLeases(address("2001:db8:a::9", 60, 120)));
    command.join();
  }

  private static Lease ended(Lease lease) {
    return lease.toBuilder()
        .setOperation(Lease.Operation.END)
        .setEndReason(Lease.EndReason.RELEASED)
        .build();
  }

  // Only the second server is running when the release is sent.
  @Test
  void follow_acrossFailover_printsAnswerThenEachChange() throws Exception {
    ClosableOutput out = new ClosableOutput();
    StringWriter err = new StringWriter();
    Thread command = CommandRun.startInBackground(out, err, arguments());
    await().until(() -> out.toString().contains("2001:db8:a::1"));
    await().until(() -> listeners.activeQueries() == 1);

    store.at(NOW + 10).feed(exchange(2, "a").addLeases(delegated("3fff:0:100::/56", 60, 120)));
    await().until(() -> out.toString().contains("\n+ "));
    listeners.closeFirst();
    store
        .at(NOW + 20)
        .feed(
            exchange(2, "a").setCltt(NOW + 15).addLeases(delegated("3fff:0:100::/56", 60, 180)),
            exchange(1, "a")
                .setCltt(NOW + 15)
                .addLeases(ended(address("2001:db8:a::1", 3_600, 7_200))));
    await().until(() -> out.toString().contains("\n- ") && out.toString().contains("\n~ "));

    assertThat(out.toString())
        .contains("+ 0003000102005e000002  3fff:0:100::/56  ")
        .contains("~ 0003000102005e000002  3fff:0:100::/56  ")
        .contains("- 0003000102005e000001  2001:db8:a::1");
    assertThat(err.toString()).contains("QueryTerminated").contains("trying the next server");
    stopCommand(command, out);
  }

  @Test
  void follow_asJson_printsEndedLeaseWithZeroLifetimes() throws Exception {
    ClosableOutput out = new ClosableOutput();
    Thread command = CommandRun.startInBackground(out, new StringWriter(), arguments("-o", "json"));
    await().until(() -> listeners.activeQueries() == 1);
    store
        .at(NOW + 20)
        .feed(
            exchange(1, "a")
                .setCltt(NOW + 15)
                .addLeases(ended(address("2001:db8:a::1", 3_600, 7_200))));
    String endedLease = "{\"address\":\"2001:db8:a::1\",\"preferred\":0,\"valid\":0}";
    await().until(() -> out.toString().contains(endedLease));

    assertThat(out.toString().lines()).allMatch(line -> line.startsWith("{\"client\":"));
    stopCommand(command, out);
  }

  @Test
  void follow_unsupportedByServer_isRefusedWithHint() throws IOException {
    try (StubLeasequeryServer server =
        StubLeasequeryServer.start(query -> List.of(OneShotLeasequeryServer.reply(query)))) {
      CommandRun run = followWithoutBaseTime(server);

      assertThat(run.exit()).isEqualTo(ExitCode.REFUSED.number());
      assertThat(run.err()).contains("--start-time");
    }
  }

  /** Follows a server that sends no base time, so the command exits after the first answer. */
  private static CommandRun followWithoutBaseTime(StubLeasequeryServer server, String... more) {
    List<String> all = new ArrayList<>(List.of("query", "link", LINK, "--follow"));
    all.addAll(List.of("--duid", "000300010a0b", "--server", server.address()));
    all.addAll(List.of(more));
    return CommandRun.of(all.toArray(new String[0]));
  }

  // The answer is sent again from the start, possibly by another server.
  @Test
  void follow_firstAnswerInterrupted_isWrittenOnce() throws IOException {
    MessageBuilder relay = QueryOutputTest.hop(LINK, "fe80::1", Duid.parse("000300010a0b"));
    MessageBuilder binding = QueryOutputTest.binding("3fff:0:100::", 7_200, relay);
    AtomicInteger answers = new AtomicInteger();
    try (StubLeasequeryServer server =
        StubLeasequeryServer.start(
            1,
            query -> {
              List<MessageBuilder> fullAnswer = QueryOutputTest.answer(query, binding);
              return answers.getAndIncrement() == 0 ? fullAnswer.subList(0, 1) : fullAnswer;
            })) {
      CommandRun run = followWithoutBaseTime(server);

      assertThat(server.receivedQueries()).hasSizeGreaterThan(1);
      assertThat(run.lines()).filteredOn(line -> line.contains("3fff:0:100::/56")).hasSize(1);
    }
  }

  @Test
  void follow_withTimes_warnsThatTheyHaveNoEffect() throws IOException {
    try (StubLeasequeryServer server =
        StubLeasequeryServer.start(query -> List.of(OneShotLeasequeryServer.reply(query)))) {
      assertThat(followWithoutBaseTime(server, "--start-time", "2026-01-01T00:00:00Z").err())
          .contains("--start-time and --end-time have no effect with --follow");
    }
  }

  @Test
  void follow_unsupportedFormat_isUsageError() {
    CommandRun run = CommandRun.of("query", "link", LINK, "--follow", "-o", "csv");

    assertThat(run.exit()).isEqualTo(ExitCode.USAGE.number());
    assertThat(run.err()).contains("--follow requires a single key");
  }
}

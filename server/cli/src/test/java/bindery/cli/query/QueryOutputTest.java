package bindery.cli.query;

import static bindery.cli.OneShotLeasequeryServer.reply;
import static bindery.wire.MessageBuilder.message;
import static bindery.wire.MessageBuilder.options;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.cli.CommandRun;
import bindery.cli.Commands;
import bindery.cli.StubLeasequeryServer;
import bindery.cli.print.BindingCsvWriter;
import bindery.command.Invocation;
import bindery.command.TableWriter;
import bindery.model.Bytes;
import bindery.model.Duid;
import bindery.wire.LeaseQuery;
import bindery.wire.MessageBuilder;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.function.Function;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Tests the output formats of {@code bindery query}. */
public final class QueryOutputTest {
  private static final String REQUESTOR = "000300010a0b";
  private static final String CLIENT = "0003000102005e20000b";
  private static final Duid RELAY_ID = Duid.parse("0003000102005e1000aa");
  private static final long INFINITE = 0xffff_ffffL;

  public static MessageBuilder hop(String link, String peer, Duid relayId) {
    return options()
        .uint8(12)
        .uint8(0)
        .address(link)
        .address(peer)
        .option(18, "65746831") // "eth1"
        .option(37, "00007ed9706f7274")
        .option(53, relayId.octets().toArray());
  }

  /** Builds a relayed binding with an address and a prefix. */
  public static MessageBuilder binding(String prefix, long valid, MessageBuilder relay) {
    return options()
        .clientId(Duid.parse(CLIENT))
        .option(46, options().uint32(120))
        .iaAddress("2001:db8:a::1000", 3_600, 7_265)
        .iaPrefix(prefix, 56, valid, valid)
        .option(47, options().address("2001:db8:ff::9").octets(relay.build()));
  }

  public static List<MessageBuilder> answer(LeaseQuery query, MessageBuilder... bindings) {
    List<MessageBuilder> messages = new ArrayList<>();
    for (MessageBuilder binding : bindings) {
      messages.add(
          messages.isEmpty()
              ? reply(query).option(45, binding)
              : message(17, query.transactionId()).option(45, binding));
    }
    messages.add(message(16, query.transactionId()));
    return messages;
  }

  static CommandRun runQuery(Function<LeaseQuery, List<MessageBuilder>> answer, String... arguments)
      throws IOException {
    try (StubLeasequeryServer server = StubLeasequeryServer.start(answer)) {
      List<String> all = new ArrayList<>(List.of("query"));
      all.addAll(List.of(arguments));
      all.addAll(List.of("--duid", REQUESTOR, "--server", server.address()));
      return CommandRun.of(all.toArray(new String[0]));
    }
  }

  static List<MessageBuilder> oneHop(LeaseQuery query) {
    assertThat(query.wantsRelayData()).isTrue();
    return answer(
        query,
        binding("3fff:0:100::", 7_200, hop("2001:db8:a::1", "fe80::1", RELAY_ID)),
        binding("3fff:0:200::", INFINITE, hop("2001:db8:a::1", "fe80::2", RELAY_ID)));
  }

  @Test
  void csv_eachLease_isALineOfTheSameColumns() throws IOException {
    CommandRun run =
        runQuery(
            QueryOutputTest::oneHop, "relay", RELAY_ID.toString(), "-o", "csv", "--relay-data");

    assertThat(run.lines()).hasSize(5);
    assertThat(run.lines().get(0))
        .isEqualTo(
            "client,kind,lease,preferred,valid,clt_age,base_time,relayed_by,link,peer,"
                + "interface_id,remote_id,relay_id,options,query,server");
    assertThat(run.lines().get(2))
        .isEqualTo(
            CLIENT
                + ",prefix,3fff:0:100::/56,7200,7200,120,,2001:db8:ff::9,2001:db8:a::1,fe80::1,"
                + "eth1,32473:706f7274 (port),"
                + RELAY_ID
                + ",,relay "
                + RELAY_ID
                + ",");
  }

  @Test
  void csv_spreadsheetFormula_isEscaped() throws IOException {
    Map<String, String> interfaces =
        Map.of(
            "=1+1", "'=1+1",
            "+1", "'+1",
            "-1", "'-1",
            "@SUM(A1)", "'@SUM(A1)",
            "e0;=1;x", "e0;'=1;x",
            "a=b-c", "a=b-c",
            "=A1,\"", "\"'=A1,\"\"\"");
    for (Map.Entry<String, String> entry : interfaces.entrySet()) {
      MessageBuilder relay =
          options()
              .uint8(12)
              .uint8(0)
              .address("2001:db8:a::1")
              .address("fe80::1")
              .option(18, HexFormat.of().formatHex(entry.getKey().getBytes(US_ASCII)));
      CommandRun run =
          runQuery(
              query -> answer(query, binding("3fff:0:100::", 7_200, relay)),
              "relay",
              RELAY_ID.toString(),
              "-o",
              "csv",
              "--relay-data");
      assertThat(run.lines().get(1)).contains(",fe80::1," + entry.getValue() + ",,,,relay ");
    }
  }

  @Test
  void csv_nothingFound_printsOnlyHeader() throws IOException {
    CommandRun run =
        runQuery(query -> List.of(reply(query)), "relay", RELAY_ID.toString(), "-o", "csv");

    assertThat(run.exit()).isEqualTo(4);
    assertThat(run.lines()).singleElement().asString().startsWith("client,kind,lease,");
  }

  @Test
  void csv_fieldsWithCommasAndQuotes_areQuoted() {
    assertThat(BindingCsvWriter.formatLine(List.of("a,b", "say \"x\"", "plain", "")))
        .isEqualTo("\"a,b\",\"say \"\"x\"\"\",plain,");
  }

  @Test
  void count_eachFormat_printsOnlyTotals() throws IOException {
    String relay = RELAY_ID.toString();
    Function<LeaseQuery, List<MessageBuilder>> answer =
        query -> answer(query, binding("3fff::", 9, hop("2001:db8:a::1", "fe80::1", RELAY_ID)));

    assertThat(runQuery(answer, "relay", relay, "--count").lines())
        .containsExactly("bindings 1", "addresses 1", "prefixes 1");
    assertThat(runQuery(answer, "relay", relay, "--count", "-o", "json").lines())
        .containsExactly("{\"bindings\":1,\"addresses\":1,\"prefixes\":1}");
    assertThat(runQuery(answer, "relay", relay, "--count", "-o", "csv").lines())
        .containsExactly("bindings,addresses,prefixes", "1,1,1");
    CommandRun nothing = runQuery(query -> List.of(reply(query)), "relay", relay, "--count");
    assertThat(nothing.exit()).isEqualTo(4);
    assertThat(nothing.lines()).contains("bindings 0");
  }

  private record BinaryRun(int exit, Bytes out, String err) {}

  private static BinaryRun runWithTerminal(
      int columns, StubLeasequeryServer server, String... arguments) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    OptionalInt width = columns == 0 ? OptionalInt.empty() : OptionalInt.of(columns);
    CommandLine root =
        Commands.forName(
            new Invocation(Map.of(), InputStream.nullInputStream(), bytes, false, width),
            "query",
            () -> {});
    StringWriter err = new StringWriter();
    root.setOut(new PrintWriter(bytes, true, StandardCharsets.UTF_8));
    root.setErr(new PrintWriter(err));
    List<String> all = new ArrayList<>(List.of("query"));
    all.addAll(List.of(arguments));
    all.addAll(List.of("--duid", REQUESTOR, "--server", server.address()));
    int exit = root.execute(all.toArray(new String[0]));
    return new BinaryRun(exit, Bytes.of(bytes.toByteArray()), err.toString());
  }

  @Test
  void pcap_answer_hasPacketPerMessageWithValidChecksums() throws IOException {
    try (StubLeasequeryServer server = StubLeasequeryServer.start(QueryOutputTest::oneHop)) {
      BinaryRun run =
          runWithTerminal(0, server, "relay", RELAY_ID.toString(), "--relay-data", "-o", "pcap");

      assertThat(run.exit()).as(run.err()).isZero();
      ByteBuffer file = ByteBuffer.wrap(run.out().toArray()).order(ByteOrder.LITTLE_ENDIAN);
      assertThat(file.getInt(0)).isEqualTo(0xa1b2c3d4);
      assertThat(file.getInt(20)).isEqualTo(101);
      List<Integer> payloads = new ArrayList<>();
      for (int offset = 24; offset < run.out().size(); ) {
        int size = file.getInt(offset + 8);
        byte[] packet = new byte[size];
        file.get(offset + 16, packet);
        assertChecksumsValid(packet);
        payloads.add(size - 40);
        offset += 16 + size;
      }
      // SYN, SYN+ACK, ACK; query; REPLY, DATA, DONE; two FINs and the last ACK
      assertThat(payloads).hasSize(10);
      assertThat(payloads.get(6)).isEqualTo(6);
      assertThat(Collections.frequency(payloads, 0)).isEqualTo(6);
    }
  }

  /** Checks the IPv4 and TCP checksums, which sum to zero if correct (RFC 1071). */
  private static void assertChecksumsValid(byte[] packet) {
    assertThat(packet[0]).isEqualTo((byte) 0x45);
    assertThat(sum(packet, 0, 20) % 0xffff).isZero();
    int segment = packet.length - 20;
    assertThat((sum(packet, 12, 20) + 6 + segment + sum(packet, 20, packet.length)) % 0xffff)
        .isZero();
  }

  private static long sum(byte[] bytes, int from, int to) {
    long sum = 0;
    for (int i = from; i < to; i++) {
      sum += (bytes[i] & 0xff) << (i % 2 == 0 ? 8 : 0);
    }
    return sum;
  }

  @Test
  void pcap_toATerminal_isAUsageErrorWithAnExample() throws IOException {
    try (StubLeasequeryServer server = StubLeasequeryServer.start(QueryOutputTest::oneHop)) {
      BinaryRun run = runWithTerminal(80, server, "client", CLIENT, "-o", "pcap");

      assertThat(run.exit()).isEqualTo(2);
      assertThat(run.err()).contains("-o pcap > query.pcap");
      assertThat(server.receivedQueries()).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {30, 80, 120, 200})
  @DisplayName("no line of a table is wider than the terminal")
  void table_onATerminal_fitsItAndKeepsEachLease(int columns) throws IOException {
    String longest = "2001:db8:aaaa:bbbb:cccc:dddd:eeee:f";
    Function<LeaseQuery, List<MessageBuilder>> many =
        query -> {
          List<MessageBuilder> all = new ArrayList<>();
          for (int i = 0; i < 300; i++) { // more rows than are buffered for column widths
            MessageBuilder binding =
                options()
                    .clientId(
                        Duid.parse(i % 2 == 0 ? CLIENT : "0004" + "0123456789abcdef".repeat(2)))
                    .option(46, options().uint32(90_000))
                    .iaAddress(i < 250 ? "2001:db8::" + i : longest + i, 360_000, INFINITE)
                    .option(
                        47,
                        options()
                            .address("2001:db8:ff::9")
                            .octets(hop("2001:db8:a::1", "fe80::1", RELAY_ID).build()));
            all.add(binding);
          }
          return answer(query, all.toArray(new MessageBuilder[0]));
        };
    try (StubLeasequeryServer server = StubLeasequeryServer.start(many)) {
      BinaryRun run =
          runWithTerminal(columns, server, "relay", RELAY_ID.toString(), "--relay-data");

      String out = new String(run.out().toArray(), StandardCharsets.UTF_8);
      assertThat(run.exit()).as(run.err()).isZero();
      assertThat(out.lines()).allMatch(line -> line.length() <= columns);
      if (columns >= 80) { // a narrower terminal may split an address
        assertThat(out).contains("2001:db8::1 ").contains(longest + "299").contains("hop 0");
      }
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {9, 11, 20, 40})
  void abbreviate_longCell_keepsStartAndEnd(int width) {
    String cell = "00041234567890abcdef1234567890abcdef";

    String shortened = TableWriter.abbreviate(cell, width);

    assertThat(shortened.length()).isEqualTo(Math.min(width, cell.length()));
    assertThat(shortened).startsWith("00").endsWith("abcdef".substring(3));
  }
}

package bindery.cli.feed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import bindery.feeder.FeedEntry;
import bindery.feeder.FeedEntry.Malformed;
import bindery.feeder.FeedEntry.Skipped;
import bindery.feeder.FeedEntry.Update;
import bindery.feeder.LineReader;
import bindery.v1.Exchange;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

final class JsonUpdateReaderTest {
  private static final String ONE =
      "{\"op\":\"seen\",\"client\":\"00030001\",\"cltt\":1764000000,\"address\":\"2001:db8::1\"}";
  private static final String TWO = ONE.replace("::1", "::2");
  private static final String THREE = ONE.replace("::1", "::3");

  private static String with(String line, String field) {
    return line.replace("}", "," + field.replace('\'', '"') + "}");
  }

  private static List<FeedEntry> read(String... lines) throws IOException {
    byte[] bytes = (String.join("\n", lines) + "\n").getBytes(StandardCharsets.UTF_8);
    try (JsonUpdateReader updates =
        new JsonUpdateReader("-", new LineReader(new ByteArrayInputStream(bytes)), 0)) {
      List<FeedEntry> entries = new ArrayList<>();
      FeedEntry entry = updates.next();
      while (entry != null) {
        entries.add(entry);
        entry = updates.next();
      }
      return entries;
    }
  }

  private static Exchange exchange(FeedEntry entry) {
    return ((Update) entry).exchange();
  }

  @Test
  void next_linesOfOneClientAndCltt_areOneExchange() throws Exception {
    List<FeedEntry> entries = read(ONE, TWO, THREE);

    assertThat(entries).hasSize(1);
    assertThat(exchange(entries.get(0)).getLeasesCount()).isEqualTo(3);
    assertThat(entries.get(0).lines()).hasToString("-:1-3");
  }

  @Test
  void next_differentClientOrCltt_startsNewExchange() throws Exception {
    assertThat(read(ONE, TWO.replace("00030001", "00030002"), THREE)).hasSize(3);
    assertThat(read(ONE, TWO.replace("1764000000", "1764000001"))).hasSize(2);
  }

  @Test
  void next_fieldOnOneLine_appliesToWholeExchange() throws Exception {
    String relays = "'relays':[{'hop':0,'link':'2001:db8:a::1','peer':'fe80::1'}]";

    List<FeedEntry> entries = read(ONE, with(TWO, relays), with(THREE, "'link':'access'"));

    assertThat(entries).hasSize(1);
    assertThat(exchange(entries.get(0)).getRelaysCount()).isEqualTo(1);
    assertThat(exchange(entries.get(0)).getLink()).isEqualTo("access");
  }

  @Test
  void next_linesThatContradict_areTwoExchanges() throws Exception {
    for (String field :
        List.of(
            "'link':'%d'",
            "'subnet_id':%d",
            "'relay_source':'::%d'",
            "'options':'002700010%d'",
            "'relays':[{'hop':0,'link':'::%d','peer':'fe80::1'}]")) {
      String first = with(ONE, field.replace("%d", "1"));
      assertThat(read(first, with(TWO, field.replace("%d", "1")))).as(field).hasSize(1);
      assertThat(read(first, with(TWO, field.replace("%d", "2")))).as(field).hasSize(2);
    }
  }

  @Test
  void next_repeatedLease_startsNewExchange() throws Exception {
    assertThat(read(ONE, TWO, ONE)).hasSize(2);
  }

  @Test
  void next_badAndBlankLinesBetween_doNotSplitExchange() throws Exception {
    List<FeedEntry> entries = read(ONE, "", "bad", " \t\r", TWO);

    assertThat(entries).hasSize(2);
    assertThat(entries.get(0)).isInstanceOf(Malformed.class);
    assertThat(entries.get(0).lines()).hasToString("-:3");
    assertThat(exchange(entries.get(1)).getLeasesCount()).isEqualTo(2);
    assertThat(entries.get(1).lines().count()).isEqualTo(2);
  }

  @Test
  void next_leadingByteOrderMark_isIgnored() throws Exception {
    assertThat(read("\ufeff" + ONE)).singleElement().isInstanceOf(Update.class);
    assertThat(read(ONE, "\ufeff" + TWO).get(0)).isInstanceOf(Malformed.class);
  }

  @Test
  void next_aboveLeaseLimit_splitsExchange() throws Exception {
    String[] lines = new String[4_097];
    for (int i = 0; i < lines.length; i++) {
      lines[i] = ONE.replace("::1", "::" + Integer.toHexString(i + 1));
    }

    List<FeedEntry> entries = read(lines);

    assertThat(entries).hasSize(2);
    assertThat(exchange(entries.get(0)).getLeasesCount()).isEqualTo(4_096);
  }

  @Test
  void next_lineTooLong_reportsErrorAndContinues() throws Exception {
    List<FeedEntry> entries = read("x".repeat(LineReader.LINE_BYTES_MAX + 1), ONE);

    assertThat(((Malformed) entries.get(0)).reason()).contains("longer than 1048576 bytes");
    assertThat(entries.get(1)).isInstanceOf(Update.class);
  }

  @Test
  void next_inputStillOpen_returnsCompletedExchange() throws Exception {
    try (PipedOutputStream pipe = new PipedOutputStream();
        JsonUpdateReader updates =
            new JsonUpdateReader("-", new LineReader(new PipedInputStream(pipe, 4_096)), 0)) {
      pipe.write(
          (ONE + "\n" + TWO.replace("00030001", "00030002") + "\n")
              .getBytes(StandardCharsets.UTF_8));
      pipe.flush();

      assertThat(updates.next()).isInstanceOf(Update.class);
    }
  }

  @Test
  @Timeout(60)
  void next_inputPauses_returnsTheExchange_andAgainIfItContinues() throws Exception {
    try (PipedOutputStream pipe = new PipedOutputStream();
        JsonUpdateReader updates =
            new JsonUpdateReader("-", new LineReader(new PipedInputStream(pipe, 4_096)), 0)) {
      pipe.write((ONE + "\n" + TWO.substring(0, 9)).getBytes(StandardCharsets.UTF_8));
      assertThat(updates.next()).isEqualTo(read(ONE).get(0));

      pipe.write((TWO.substring(9) + "\n").getBytes(StandardCharsets.UTF_8));
      assertThat(updates.next())
          .isEqualTo(
              new Update(new FeedEntry.LineRange("-", 1, 2, 1), exchange(read(ONE, TWO).get(0))));
    }
  }

  @Test
  void next_duidOfAnInvalidSize_isSkipped() throws Exception {
    List<FeedEntry> entries = read(ONE.replace("00030001", "0003"), TWO);

    assertThat(((Skipped) entries.get(0)).reason())
        .isEqualTo("client: invalid DUID length of 2 octets (expected 3..130)");
    assertThat(exchange(entries.get(1)).getLeasesCount()).isEqualTo(1);
  }

  @Test
  void next_truncatedRelayOptions_arePassedToNode() throws Exception {
    String relays = "'relays':[{'link':'::','peer':'fe80::1','options':'001200'}]";

    assertThat(exchange(read(with(ONE, relays)).get(0)).getRelays(0).getOptions().size())
        .isEqualTo(3);
  }

  @Test
  void checkHead_otherFileType_isRejectedWithReason() {
    Map.of(
            "address,duid\n",
            "no line contains an update",
            "{\n  \"Dhcp6\": {}\n}\n",
            "no line contains an update",
            "[" + ONE + "]\n",
            "found a JSON array",
            ONE + "\r" + TWO + "\r",
            "CR line endings",
            "\037\213\010",
            "gzip",
            "\377\376{\0",
            "UTF-16")
        .forEach(
            (text, cause) ->
                assertThatThrownBy(
                        () ->
                            JsonUpdateReader.checkHead(
                                "f", text.getBytes(StandardCharsets.ISO_8859_1)))
                    .hasMessageContainingAll("f: not a file of JSON lines", cause));
  }

  @Test
  void checkHead_blankFileOrAnyUpdate_passes() {
    for (String text : List.of("", "\r\n", "\ufeff" + ONE + "\r\n", "a title\n" + ONE)) {
      assertThatCode(() -> JsonUpdateReader.checkHead("f", text.getBytes(StandardCharsets.UTF_8)))
          .doesNotThrowAnyException();
    }
  }
}

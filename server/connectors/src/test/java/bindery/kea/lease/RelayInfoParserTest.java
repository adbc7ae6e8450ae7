package bindery.kea.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import bindery.kea.csv.KeaCsvRows;
import bindery.kea.syntax.JsonText;
import bindery.model.Bytes;
import bindery.v1.RelayHop;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

final class RelayInfoParserTest {
  private static final String REPLACEMENTS = "\"\\&,:{}] 09afFgx.\0\u00ff";
  private static final JsonMapper STRICT =
      JsonMapper.builder().enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS).build();

  private static List<RelayHop> relays(String json) throws MalformedLeaseException {
    return RelayInfoParser.relays(json.getBytes(StandardCharsets.UTF_8), RelayVariables.NONE);
  }

  @ParameterizedTest
  @ValueSource(strings = {"relay-info", "relays"})
  void relays_newAndOlderKey_areReadOutermostFirst(String key) throws Exception {
    List<RelayHop> hops =
        relays(
            "{ \"ISC\": { \""
                + key
                + "\": [ { \"hop\": 1, \"link\": \"::\", \"peer\": \"2001:db8::2\","
                + " \"options\": \"0x0035000A0003000102005E1000AA\" },"
                + " { \"hop\": 0, \"link\": \"2001:db8:a::1\", \"peer\": \"fe80::1\" } ] } }");

    assertThat(hops).extracting(RelayHop::getHopCount).containsExactly(1, 0);
    assertThat(hops.get(0).getOptions())
        .isEqualTo(ByteString.copyFrom(Bytes.parseHex("0035000a0003000102005e1000aa").toArray()));
    assertThat(hops.get(1).getOptions().isEmpty()).isTrue();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "{}",
        "{ \"other\": [ 1 ] }",
        "{ \"ISC\": { \"client-classes\": [ \"x\" ] } }",
        "{ \"ISC\": { \"relay-info\": [] } }"
      })
  void relays_absent_returnsEmpty(String json) throws Exception {
    assertThat(relays(json)).isEmpty();
  }

  @Test
  void relays_unknownKeys_areIgnored() throws Exception {
    assertThat(
            relays(
                "{ \"ISC\": { \"relay-info\": [ { \"hop\": 0, \"link\": \"::1\", \"peer\": \"::2\","
                    + " \"site\": 7 } ], \"x\": 1 }, \"mine\": { \"a\": null } }"))
        .hasSize(1);
  }

  @Test
  void relays_optionsNotHexadecimal_areRefused() {
    assertThatThrownBy(
            () ->
                relays(
                    "{ \"ISC\": { \"relays\": [ { \"hop\": 0, \"link\": \"::1\", \"peer\":"
                        + " \"::2\", \"options\": \"0x00350\" } ] } }"))
        .hasMessageContaining("relay 1: options: invalid hexadecimal value");
  }

  static Stream<String> keaContexts() {
    return Stream.of(
        KeaCsvRows.CONTEXT,
        KeaCsvRows.CONTEXT.replace(
            "\"relay-info",
            "\"binding-variables\": { \"v0\": \"::1/fe80::2/0A/\"&#x2c \"v1\": \"///\" }&#x2c \"relay-info"),
        "{ \"ISC\": { \"relays\": [ { \"hop\": 1&#x2c \"link\": \"::\"&#x2c \"options\": \"0x00aB\""
            + "&#x2c \"peer\": \"2001:db8::2\" }&#x2c { \"hop\": 0&#x2c \"link\": \"2001:db8:a::1\""
            + "&#x2c \"peer\": \"fe80::1\" } ] } }");
  }

  @ParameterizedTest
  @Tag("slow")
  @MethodSource("keaContexts")
  void relays_anyCharacterChanged_areTheSameFromTheTextAndFromItsTree(String cell) {
    assertThat(fromText(KeaCsvEscapes.unescape(cell)))
        .hasValueSatisfying(hops -> assertThat(hops).isNotEmpty());
    for (int i = 0; i <= cell.length(); i++) {
      String before = cell.substring(0, i);
      String after = cell.substring(Math.min(i + 1, cell.length()));
      assertAgrees(before + after);
      assertAgrees(before + " ");
      for (int j = 0; j < REPLACEMENTS.length(); j++) {
        assertAgrees(before + REPLACEMENTS.charAt(j) + after);
        assertAgrees(before + REPLACEMENTS.charAt(j) + cell.substring(i));
      }
    }
  }

  private static void assertAgrees(String cell) {
    byte[] text = KeaCsvEscapes.unescape(cell);
    assertThat(fromText(text)).as(cell).isEqualTo(fromTree(text));
  }

  private static Optional<List<RelayHop>> fromText(byte[] text) {
    try {
      return Optional.of(RelayInfoParser.relays(text, RelayVariablesTest.VARIABLES));
    } catch (MalformedLeaseException e) {
      return Optional.empty();
    }
  }

  private static Optional<List<RelayHop>> fromTree(byte[] text) {
    try {
      JsonNode tree = STRICT.readTree(JsonText.decodeUtf8(text));
      return tree.isObject()
          ? Optional.of(RelayInfoParser.relays(tree, RelayVariablesTest.VARIABLES))
          : Optional.empty();
    } catch (IOException | MalformedLeaseException e) {
      return Optional.empty();
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "a&#x2cb      | a,b",
        "a&#x2Cb      | a,b",
        "&#x26#x2c    | &#x2c", // an escaped ampersand does not start an escape
        "a&#xzz       | a&#xzz",
        "a&#x2        | a&#x2",
        "&#x&#x41     | &#xA",
        "plain        | plain"
      })
  void unescape_twoDigitsOfEitherCase_noSemicolon(String cell, String plain) {
    assertThat(new String(KeaCsvEscapes.unescape(cell), StandardCharsets.UTF_8)).isEqualTo(plain);
  }

  @Test
  void unescape_multiByteCharacter_isDecoded() {
    assertThat(new String(KeaCsvEscapes.unescape("z&#xc3&#xbcrich"), StandardCharsets.UTF_8))
        .isEqualTo("zürich");
  }
}

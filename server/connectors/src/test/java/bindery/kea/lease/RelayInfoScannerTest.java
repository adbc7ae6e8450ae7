package bindery.kea.lease;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.kea.csv.KeaCsvRows;
import bindery.v1.RelayHop;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks that the scanner reads what Kea writes, and never disagrees with the JSON parser. */
final class RelayInfoScannerTest {
  private static final String REPLACEMENTS = "\"\\&,:{}] 09afFgx.\0\u00ff";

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

  private static @Nullable List<RelayHop> scan(String cell) {
    byte[] row = ("x," + cell).getBytes(StandardCharsets.ISO_8859_1);
    return RelayInfoScanner.relays(row, 2, row.length, RelayVariablesTest.VARIABLES);
  }

  private static List<RelayHop> parse(String cell) throws MalformedLeaseException {
    return RelayInfoParser.relays(KeaCsvEscapes.unescape(cell), RelayVariablesTest.VARIABLES);
  }

  @ParameterizedTest
  @MethodSource("keaContexts")
  void relays_asKeaWritesThem_areRead(String cell) throws Exception {
    assertThat(scan(cell)).isNotEmpty().isEqualTo(parse(cell));
  }

  @ParameterizedTest
  @MethodSource("keaContexts")
  void relays_anyCharacterChanged_matchTheParserOrAreLeftToIt(String cell) throws Exception {
    for (int i = 0; i <= cell.length(); i++) {
      String before = cell.substring(0, i);
      String after = cell.substring(Math.min(i + 1, cell.length()));
      assertAgrees(before);
      assertAgrees(before + after);
      for (int j = 0; j < REPLACEMENTS.length(); j++) {
        assertAgrees(before + REPLACEMENTS.charAt(j) + after);
        assertAgrees(before + REPLACEMENTS.charAt(j) + cell.substring(i));
      }
    }
  }

  private static void assertAgrees(String cell) throws MalformedLeaseException {
    List<RelayHop> scanned = scan(cell);
    if (scanned != null) {
      assertThat(scanned).as(cell).isEqualTo(parse(cell));
    }
  }
}

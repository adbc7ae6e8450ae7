package bindery.kea.csv;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.feeder.FeedEntry;
import bindery.feeder.FeedInput;
import bindery.kea.lease.LeaseJsonParser;
import bindery.kea.lease.RelayVariables;
import com.fasterxml.jackson.databind.json.JsonMapper;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.stream.Collectors;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests that both feeders read the same host name. Kea 2.2 and 3.0 write its bytes unchanged to the
 * lease file, and escape each byte in JSON.
 */
final class HostnameEncodingTest {
  @ParameterizedTest
  @CsvSource({"6275726f, buro", "62c3bc726f, büro", "e69db1, 東", "62fc726f, büro"})
  void fileAndJson_giveTheSameText(String hex, String text, @TempDir Path directory)
      throws Exception {
    String bytes = new String(HexFormat.of().parseHex(hex), StandardCharsets.ISO_8859_1);
    String json =
        """
        { "ip-address": "2001:db8::5", "type": "IA_NA", "duid": "00:03:00:01:02", "iaid": 1, "subnet-id": 1,
          "state": 0, "cltt": 1800000000, "valid-lft": 600, "preferred-lft": 600, "hostname": "%s" }
        """
            .formatted(bytes.chars().mapToObj("\\u%04x"::formatted).collect(Collectors.joining()));
    String row = "2001:db8::5,00:03:00:01:02,600,1800000600,1,600,0,1,128,0,0,%s,,0,,,,0";
    Path file =
        Files.writeString(
            directory.resolve("leases.csv"),
            LeaseRowFormatter.HEADER + "\n" + row.formatted(bytes) + "\n",
            StandardCharsets.ISO_8859_1);

    assertThat(
            LeaseJsonParser.parse(new JsonMapper().readTree(json), RelayVariables.NONE).hostname())
        .isEqualTo(text);
    try (FeedInput rows = KeaLeaseFileReader.open(file, RelayVariables.NONE)) {
      assertThat(rows.next())
          .isInstanceOfSatisfying(
              FeedEntry.Update.class,
              update -> assertThat(update.exchange().getLeases(0).getHostname()).isEqualTo(text));
    }
  }
}

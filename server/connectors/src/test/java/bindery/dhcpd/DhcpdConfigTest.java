package bindery.dhcpd;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests reading hosts from configurations, in forms that dhcpd 4.4.3 accepts. */
final class DhcpdConfigTest {
  private static final String HOST =
      """
      # Müller's "bakery"; host old {
      host bakery {
        host-identifier option dhcp6.client-id 00:03:09:44;
        fixed-address6 2001:db8::42;
        fixed-prefix6 3fff:42::/56;
      }
      """;
  private static final String BAKERY = "00030944 2001:db8::42 [3fff:42::/56]";

  private final Path file;

  DhcpdConfigTest(@TempDir Path directory) {
    file = directory.resolve("dhcpd6.conf");
  }

  private DhcpdConfig read(String text) throws IOException {
    return DhcpdConfig.read(Files.writeString(file, text));
  }

  private static List<String> hosts(DhcpdConfig config) {
    return config.hosts().stream()
        .map(
            host ->
                "%s %s %s"
                    .formatted(
                        host.client == null ? null : host.client.octets().hex(),
                        host.address,
                        host.prefixes))
        .toList();
  }

  @Test
  void read_otherSpellings_giveTheSameHost() throws IOException {
    for (String text :
        List.of(
            HOST,
            "\ufeff" + HOST.replace("\n", "\r\n").strip(),
            HOST.toUpperCase(Locale.ROOT),
            HOST.replace("00:03:09:44", "0:3:\n 9:44").replace("/56", " / 56"),
            HOST.replace("00:03:09:44", "\"\\x00\\003\\tD\""),
            HOST.replace("db8::42;", "db8::42, 2001:db8::43;"),
            HOST.replace(
                "fixed-prefix6", "option dhcp6.bootfile-url \"two\nlines\"; fixed-prefix6"),
            HOST.replace("  fixed-prefix6", "on commit { log(info, \"}\"); } fixed-prefix6"),
            "shared-network a { subnet6 2001:db8::/64 { group {\n" + HOST + "}}} host other { }")) {
      DhcpdConfig config = read(text);

      assertThat(config.error()).as(text).isEmpty();
      assertThat(hosts(config)).as(text).containsExactly(BAKERY);
    }
  }

  @Test
  void read_nestedIncludeInLatin1_isRead() throws IOException {
    Path inner =
        Files.writeString(file.resolveSibling("my hosts"), HOST, StandardCharsets.ISO_8859_1);
    Path outer = Files.writeString(file.resolveSibling("outer"), "include \"" + inner + "\";");

    DhcpdConfig config = read("group { include \"" + outer + "\"; }");

    assertThat(config.error()).isEmpty();
    assertThat(hosts(config)).containsExactly(BAKERY);
  }

  @Test
  void read_damagedFile_namesTheCause() throws IOException {
    assertThat(read(HOST.substring(0, HOST.length() - 2)).error().orElseThrow())
        .contains("ends in a declaration");
    assertThat(read(HOST + "}").error().orElseThrow()).startsWith(file + ":7: a closing brace");
    assertThat(read(HOST + "option a \"b;\n").error().orElseThrow()).contains("ends in a string");
    assertThat(read(HOST.replace("/56", "")).error().orElseThrow())
        .startsWith(file + ":5: not an IPv6 prefix");
    assertThat(read(HOST.replace('\n', '\r')).error().orElseThrow()).contains("CR line endings");
    assertThat(read("include \"" + file + "\";").error().orElseThrow())
        .contains("too many includes");
    assertThat(read("include \"" + file + "x\";").error().orElseThrow()).startsWith(file + "x (");
  }
}

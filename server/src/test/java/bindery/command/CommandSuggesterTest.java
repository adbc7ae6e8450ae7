package bindery.command;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.cli.CommandRun;
import org.junit.jupiter.api.Test;

/** Tests the suggestions for an omitted subcommand or a key of the wrong type. */
final class CommandSuggesterTest {
  private static String err(String arguments) {
    CommandRun run = CommandRun.of(arguments.split(" "));
    assertThat(run.exit()).as(arguments).isEqualTo(2);
    return run.err();
  }

  @Test
  void query_withoutType_suggestsTypeForKey() {
    assertThat(err("query 2001:db8:a::1"))
        .contains("Did you mean: bindery query link 2001:db8:a::1")
        .contains("bindery query address 2001:db8:a::1");
    assertThat(err("query 2001:db8:a::/64")).contains("bindery query link 2001:db8:a::");
    assertThat(err("query 0003000102005e1000aa"))
        .contains("bindery query relay 0003000102005e1000aa")
        .contains("bindery query client 0003000102005e1000aa");
    assertThat(err("query 32473:706f72742d3137"))
        .contains("bindery query remote 32473:706f72742d3137");
    assertThat(err("query lnk")).contains("link").doesNotContain("Did you mean: bindery query");
  }

  @Test
  void query_keyOfAnotherType_suggestsThatType() {
    assertThat(err("query relay 2001:db8:a::1")).contains("bindery query link 2001:db8:a::1");
    assertThat(err("query link 0003000102005e1000aa"))
        .contains("bindery query relay 0003000102005e1000aa");
  }

  @Test
  void query_invalidKeyOfItsOwnType_doesNotSuggestTheSameCommand() {
    assertThat(err("query link ::"))
        .contains("Error: a query by link cannot use link-address ::")
        .doesNotContain("did you mean");
  }

  @Test
  void feed_withoutSubcommand_suggestsOneForFile() {
    assertThat(err("feed /var/lib/kea/kea-leases6.csv"))
        .contains("Did you mean: bindery feed kea-csv /var/lib/kea/kea-leases6.csv?");
    assertThat(err("feed dhcpd6.leases")).contains("bindery feed dhcpd dhcpd6.leases");
    assertThat(err("feed updates.json")).contains("bindery feed json updates.json");
  }

  @Test
  void hexKey_oddNumberOfDigits_isReported() {
    assertThat(err("query relay 0003000102005e1000a")).contains("odd number of hexadecimal digits");
    assertThat(err("query remote 32473:706f7")).contains("odd number of hexadecimal digits");
    assertThat(err("query relay 0003000102005e1000zz"))
        .doesNotContain("odd number of hexadecimal digits");
  }
}

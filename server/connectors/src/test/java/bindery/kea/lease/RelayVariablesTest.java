package bindery.kea.lease;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.v1.RelayHop;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how binding variables correct the relay data of a lease. */
public final class RelayVariablesTest {
  private static final String PEER = "addrtotext(relay6[0].peeraddr)";
  private static final String RELAY =
      "addrtotext(relay6[N].linkaddr) + '/' + addrtotext(relay6[N].peeraddr)"
          + " + '/' + hexstring(relay6[N].option[18].hex, '')+'/'+hexstring(relay6[N].option[37].hex,'')";
  public static final RelayVariables VARIABLES =
      define("query", RELAY.replace('N', '0'), RELAY.replace('N', '1'), PEER.replace('0', '2'));

  /** Defines the variables v0, v1 and so on. */
  private static RelayVariables define(String source, String... expressions) {
    ArrayNode list = JsonNodeFactory.instance.arrayNode();
    for (int i = 0; i < expressions.length; i++) {
      list.addObject().put("name", "v" + i).put("expression", expressions[i]).put("source", source);
    }
    return RelayVariables.of(list);
  }

  /** Parses relays in the form LINK/PEER/OPTIONS, separated by spaces. */
  private static List<RelayHop> relays(String text) throws MalformedLeaseException {
    ObjectNode context = JsonNodeFactory.instance.objectNode();
    ArrayNode list = context.putObject("ISC").putArray("relay-info");
    String[] hops = text.isEmpty() ? new String[0] : text.split(" ", -1);
    for (String hop : hops) {
      String[] parts = hop.split("/", -1);
      list.addObject()
          .put("hop", hops.length - list.size())
          .put("link", parts[0])
          .put("peer", parts[1])
          .put("options", parts[2]);
    }
    return RelayInfoParser.relays(context, RelayVariables.NONE);
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource({
    "move, ::1/::2/00120001aa00870000, ::3/::4/BBBB/, ///, '', ::3/::4/00120002bbbb00870000",
    "new option, ::1/::2/0011000000870000, ::1/::2//CC, ///, '', ::1/::2/0011000000250001cc00870000",
    "former line's ID, ::1/::2/00250001cc, ::1/::2/AA/, ///, '', ::1/::2/00120001aa",
    "empty option, ::1/::2/00120000, ::1/::2//, ///, '', ::1/::2/00120000",
    "truncated option, ::1/::2/00120009aa, ::1/::4//, ///, '', ::1/::4/00120009aa",
    "inner relay, ::1/::2/ ::/::3/, ::1/::2//, ::/::4/AA/, '', ::1/::2/ ::/::4/00120001aa",
    "one more relay, ::1/::2/00870000, ::1/::2//, ::/::4//, '', ::1/::2/ ::/::4/",
    "one relay less, ::1/::2/ ::/::3/, ::1/::4//, ///, '', ::1/::4/",
    "reclaimed lease, '', ::1/::2/AA/, ///, '', ::1/::2/00120001aa",
    "three relays, ::/::1/ ::/::2/ ::9/::3/, ::/::4//, ::/::5//, ::6, ::/::4/ ::/::5/ ::9/::6/",
    "unknown third relay, ::1/::2/, ::/::4//, ::/::5//, ::6, ::1/::2/",
    "unicast, ::1/::2/00120001aa, ///, ///, '', ::1/::2/00120001aa",
    "contradiction, ::1/::2/, ///, ::/::5//, '', ::1/::2/",
    "too few parts, ::1/::2/, ::3/::4, ///, '', ::1/::2/",
    "too many parts, ::1/::2/, ::3/::4////, ///, '', ::1/::2/",
    "invalid address, ::1/::2/, ::3/x//, ///, '', ::1/::2/",
    "invalid option, ::1/::2/, ::3/::4/x/, ///, '', ::1/::2/"
  })
  void variables_giveTheRelaysOfTheLastMessage(
      String name, String stored, String first, String second, String third, String expected)
      throws Exception {
    assertThat(VARIABLES.correct(relays(stored), Map.of("v0", first, "v1", second, "v2", third)))
        .as(name)
        .isEqualTo(relays(expected));
  }

  @Test
  void singleFields_correctOnlyThemselves() throws Exception {
    RelayVariables variables = define("query", PEER, "hexstring(relay6[-1].option[37].hex, '')");
    Map<String, String> values = Map.of("v0", "::5", "v1", "CC", "removed", "::6");

    assertThat(variables.correct(relays("::1/::2/ ::/::3/"), values))
        .isEqualTo(relays("::1/::5/ ::/::3/00250001cc"));
    assertThat(variables.correct(List.of(), values)).isEmpty();
    assertThat(variables.correct(relays("::1/::2/"), Map.of("v1", "CC".repeat(65_536))))
        .isEqualTo(relays("::1/::2/"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "pkt.iface",
        PEER + " + '/' + pkt.iface",
        PEER + " + ' / ' + " + PEER,
        "hexstring(relay6[0].option[18].hex, ' ')",
        "hexstring(relay6[0].option[9].hex, '')"
      })
  void otherExpression_isIgnored(String expression) {
    assertThat(define("query", expression).isEmpty()).isTrue();
  }

  @Test
  void variableOfTheResponse_isIgnored() {
    assertThat(define("response", PEER).isEmpty()).isTrue();
  }
}

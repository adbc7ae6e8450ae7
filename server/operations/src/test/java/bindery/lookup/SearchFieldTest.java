package bindery.lookup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import bindery.v1.FindLeasesRequest;
import bindery.v1.FindLeasesRequest.KeyCase;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that every key of a request has a field, and the names that users see for each. */
final class SearchFieldTest {
  private static FindLeasesRequest request(KeyCase key, String text) {
    return FindLeasesRequest.newBuilder()
        .setField(FindLeasesRequest.getDescriptor().findFieldByNumber(key.getNumber()), text)
        .build();
  }

  @ParameterizedTest
  @EnumSource(value = KeyCase.class, mode = EnumSource.Mode.EXCLUDE, names = "KEY_NOT_SET")
  void everyKeyOfTheRequest_hasAFieldThatReadsAndSetsIt(KeyCase key) {
    FindLeasesRequest request = request(key, "x");
    SearchField field =
        SearchField.find(request)
            .orElseThrow(() -> new AssertionError("add " + key + " to SearchField"));
    FindLeasesRequest.Builder copy = FindLeasesRequest.newBuilder();

    field.set(copy, field.get(request));

    assertThat(copy.build()).isEqualTo(request);
  }

  @ParameterizedTest
  @CsvSource({
    "ANY, any, value",
    "VALUE, value, value",
    "REMOTE_ID, remote-id, remote-ID",
    "INTERFACE_ID, interface-id, interface-id",
    "SUBSCRIBER_ID, subscriber-id, subscriber-id",
    "HOSTNAME, hostname, host name",
    "MATCH, match, text",
    "RELAY, relay, relay"
  })
  void field_hasItsNamesInTheAuditLogAndInErrors(KeyCase key, String label, String noun) {
    assertThat(LookupAudit.describe(request(key, " x "))).isEqualTo(label + " x");
    assertThatThrownBy(() -> SearchKeyParser.parse(request(key, " ")))
        .hasMessageMatching("the " + noun + " to search for is empty \\(expected .+\\)");
  }

  @Test
  void requestWithoutKey_isAuditedAndRefused() {
    FindLeasesRequest empty = FindLeasesRequest.getDefaultInstance();

    assertThat(LookupAudit.describe(empty)).isEmpty();
    assertThat(SearchKeyParser.isExact(empty)).isTrue(); // a history request with an address
    assertThatThrownBy(() -> SearchKeyParser.parse(empty))
        .hasMessage("the request has nothing to search for");
  }

  @Test
  void parse_textThatTheFieldCannotHold_saysWhatIsExpected() {
    assertThatThrownBy(() -> SearchKeyParser.parse(request(KeyCase.HOSTNAME, ".")))
        .hasMessage("invalid host name \".\" (expected for example pc7.example.net)");
    assertThatThrownBy(() -> SearchKeyParser.parse(request(KeyCase.REMOTE_ID, "x".repeat(2_000))))
        .hasMessage(
            "invalid remote-ID: it is too long (expected at most 1020 octets after the enterprise"
                + " number)");
    assertThatThrownBy(() -> SearchKeyParser.parse(request(KeyCase.VALUE, "x")))
        .hasMessageEndingWith(
            "; to search for text, use --hostname, --remote-id, --interface-id or --subscriber-id");
  }

  @Test
  void parse_any_triesTheTextFieldsInOrder() {
    assertThat(SearchKeyParser.parse(request(KeyCase.ANY, "x")))
        .map(SearchKey::description)
        .containsExactly(
            "host name x", "remote-ID *:x", "remote-ID x", "interface-id x", "subscriber-id x");
  }
}

package bindery.console;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class LeaseDataMaskTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "2001:db8::7",
        "2001:db8:100::/56",
        "2001:db8:1:2:3:4:5:6",
        "fe80::1",
        "0003000102005e400001",
        "00030001020000000001",
        "00:03:00:01:02:00:5e:40:00:01",
        "02:00:5E:10:00:01",
        "32473:686f7573652d37"
      })
  void apply_identifierInAMessage_hidesIt(String identifier) {
    assertThat(
            LeaseDataMask.apply("conflict over " + identifier + ", such as (" + identifier + ")"))
        .isEqualTo("conflict over [hidden], such as ([hidden])");
  }

  @Test
  void apply_queryWithAShortKey_hidesTheKey() {
    assertThat(LeaseDataMask.apply("type=5 remote=9:0a link=2001:db8::1"))
        .isEqualTo("type=5 remote=[hidden] link=[hidden]");
  }

  @Test
  void apply_eventThatQuotesInput_keepsOnlyItsName() {
    assertThat(LeaseDataMask.apply("event=kea_lease_refused bad host name \"alice-laptop\""))
        .isEqualTo("event=kea_lease_refused [hidden]");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "event=serving node=n2",
        "[+]quorum ok: the leader is n1; 3 of 3 voters seen in the last 5 s",
        "member n3 at address=10.0.0.3:5471 revision=1234567890",
        "the certificate is valid until 2027-03-17T14:00:00Z"
      })
  void apply_messageWithoutLeaseData_isUnchanged(String message) {
    assertThat(LeaseDataMask.apply(message)).isEqualTo(message);
  }
}

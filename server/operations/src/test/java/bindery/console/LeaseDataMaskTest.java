package bindery.console;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.kea.config.KeaRequirement;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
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
        "32473:686f7573652d37",
        "3561:4c3137",
        "3561:313233",
        "9:0a",
        "fe80::",
        "::1",
        "::ffff:192.0.2.1",
        "000301",
        "4c3137",
        "abcdef",
        "0x4c3137",
        "02-00-5e-10-00-01",
        "0200.5e10.0001",
        "duid0003000102005e400001",
        "\\000\\003L17",
        "\"port 7, Alice\"",
        "\"a \\\"quoted\\\" name\"",
        "\u001bc"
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
  void apply_truncatedQuotation_hidesTheRest() {
    assertThat(LeaseDataMask.apply("found \"port 7, Ali...")).isEqualTo("found [hidden]");
  }

  @Test
  void apply_identifierInJson_hidesIt() {
    assertThat(LeaseDataMask.apply("{ \"duid\": \"00:03:01\", \"name\": \"a \\\"b\" }"))
        .isEqualTo("{ \"duid\": [hidden], \"name\": [hidden] }");
  }

  @ParameterizedTest
  @EnumSource(KeaRequirement.class)
  void apply_remedyOfAKeaCheck_isUnchanged(KeaRequirement requirement) {
    String message = requirement.violatedBy("subnet 7 is wrong").getMessage();

    assertThat(LeaseDataMask.apply(message)).isEqualTo(message);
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
        "the certificate is valid until 2027-03-17T14:00:00Z",
        "source kea-01 has a clock that is 12.5s ahead: expected less than 5s, or -3 ms in 1h30m",
        "feeder ha at db1:5470 (via node dc2) cannot reach http://127.0.0.1:8005/ of Kea 3.0.2",
        "/etc/bindery/tls-20261231/ca.crt expires soon",
        "93% of /var/lib/bindery is used; 1,000 leases of link kea1/12 expire in 30d.",
        "source büro's certificate: see docs/reference/secure.md#renew-certificates"
      })
  void apply_messageWithoutLeaseData_isUnchanged(String message) {
    assertThat(LeaseDataMask.apply(message)).isEqualTo(message);
  }
}

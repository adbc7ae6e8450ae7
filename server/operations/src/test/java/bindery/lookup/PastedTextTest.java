package bindery.lookup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import bindery.lookup.LookupFixture.Hop;
import bindery.query.QueryStoreFixture;
import bindery.v1.FindLeasesRequest;
import bindery.v1.LeaseHistoryRequest;
import bindery.v1.LeaseHistoryResponse;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests searches for a value with a time, as people type it and as servers log it. */
final class PastedTextTest {
  private static final long TIME = Instant.parse("2021-01-05T20:15:18Z").getEpochSecond();
  private static final String LINE_WITH_ADDRESS = "2001:db8::7 eth 1/1";
  private static final String LINE_WITH_TIME = "ordered 2020-05-06 07:08 UTC";

  private static LookupFixture fixture;

  @BeforeAll
  static void feed(@TempDir Path directory) {
    fixture = LookupFixture.open(directory);
    Map<Integer, String> lines =
        Map.of(18, LookupFixture.ascii(LINE_WITH_ADDRESS), 38, LookupFixture.ascii(LINE_WITH_TIME));
    fixture
        .store
        .feed(
            LookupFixture.relayed(
                LookupFixture.grant("0003000102005e20000b", "3fff:a::/56"),
                new Hop("2001:db8:a::1", lines)))
        .heartbeat();
  }

  @AfterAll
  static void close() {
    fixture.close();
  }

  private static FindLeasesRequest.Builder any(String text) {
    return FindLeasesRequest.newBuilder().setAny(text);
  }

  private static LeaseHistoryResponse history(String text, String at) {
    return fixture.history(LeaseHistoryRequest.newBuilder().setSearch(any(text)).setAt(at).build());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        // Typed
        "3fff:a::5 2021-01-05 20:15:18 UTC",
        "3fff:a::5, 2021-01-05T20:15:18Z",
        "3fff:a::5,2021-01-05T20:15:18Z",
        "3fff:a::5 2021-01-05 20:15:18 z",
        "2021-01-05t20:15:18z from **3fff:a::5**",
        "3fff:a::5 at 2021-01-05 21:15:18 europe/berlin",
        "3fff:a::5 2021-01-05 21:15:18 +1",
        "3fff:a::5 2021-01-06 01:45:18 UTC+05:30 x 3fff:a::5",
        "3fff:a::5\t2021-01-05 15:15:18 -05:00",
        "[3fff:a::5]:51234 (2021-01-05 08:15:18 PM UTC)",
        "3fff:a::5%eth0 @1609877718",
        "3fff:a::5 Tue Jan  5 21:15:18 CET 2021",
        "2021-01-05 20:15:18 UTC 3fff:a::5",
        "2021-01-05 20:15:18 UTC - 3fff:a::5",
        // Apache and nginx
        "www.example.com:443 3fff:a::5 - - [05/Jan/2021:21:15:18 +0100] \"GET / HTTP/1.1\" 200 1",
        "3fff:a::5 - bob [05/Jan/2021:15:15:18 -0500] \"GET /?since=2020-01-01T00:00Z HTTP/2.0\" 200"
            + " 2048 \"http://192.0.2.1/\" \"Mozilla/5.0 Chrome/120.0.0.0\" 192.0.2.2:8080",
        // rsyslog and journalctl
        "2021-01-05T21:15:18.123456+01:00 mx sshd[7]: Failed password for root from 3fff:a::5 port 22",
        "2021-01-05T15:15:18-05:00 postfix/smtpd[7]: connect from unknown[3fff:a::5]",
        "2021-01-05T21:15:18+0100 ns named[7]: client @0x7f2c 3fff:a::5#53124 (example.com): query",
        "<38>1 2021-01-05T20:15:18.003Z mx sshd 7 - - Disconnected from 3fff:a::5%eth0: 11: Bye",
        "2021-01-05 21:15:18.123 +01 [7] FATAL: std::bad_alloc in DB::add for 3fff:a::5(51234) v1.2.3.4",
        "2021-01-05 21:15:18 +0100 CET key MD5:20:21:01:05:20:15:18:aa:bb [client 3fff:a::5:51234]",
        "2021-01-05T20:15:18Z 3fff:a::5 libssh-0.9.6.1 SMTP id 15.1.2507.39 Java 1.8.0.391",
        // JSON
        "{\"version\": \"1.2.3.4\", \"ip\": \"3fff:a::5\", \"@timestamp\": \"2021-01-05T20:15:18Z\"}",
        "{\"time\":\"2021-01-05T20:15:18Z\",\"ip\":\"3fff:a::5\",\"agent\":\"Edg/120.0.0.0 rv:1.9.2.13\"}",
        "{\"ts\":1609877718.5241,\"remote_ip\":\"3fff:a::5\",\"client_ip\":\"3fff:a:0::5\"}",
        "{\"log\":\"3fff:a::5 - - [05/Jan/2021:21:15:18 +0100]\",\"time\":\"2021-01-05T20:15:18.4Z\"}",
        // Mail headers and abuse reports
        "Received: from pc ([IPv6:3fff:a::5]) by mx; Tue, 5 Jan 2021 12:15:18 -0800 (PST)",
        "Source-IP: 3fff:a::5\r\nArrival-Date: Tue, 05 Jan 2021 20:15:18 GMT\r\n",
        "We saw 3fff[:]a[:][:]5 on 2021-01-05 20:15:18 UTC. Please stop it now"
      })
  void oneAddressAndOneTime_askForThatSecond(String text) {
    LeaseHistoryResponse history = history(text, "");

    assertThat(history.getAddress()).isEqualTo("3fff:a::5");
    assertThat(history.getFrom()).isEqualTo(TIME).isEqualTo(history.getTo());
    assertThatExceptionOfType(LookupException.class)
        .isThrownBy(() -> fixture.find(any(text)))
        .withMessageContainingAll("bindery lease history", "3fff:a::5");
  }

  @ParameterizedTest
  @CsvSource({
    "3fff:a::/48 2021-01-05 20:15 UTC, 59",
    "the prefix 3fff:a::/48 sent spam on 2021-01-05 20:15-20:16 UTC., 119"
  })
  void prefixAndRange_areKept(String text, long seconds) {
    LeaseHistoryResponse history = history(text, "");

    assertThat(history.getAddress()).isEqualTo("3fff:a::/48");
    assertThat(history.getTo() - history.getFrom()).isEqualTo(seconds);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          192.0.2.7 2021-01-05 20:08 UTC                                     | 192.0.2.7 is an IPv4 address
          192.0.2.7 - - [05/Jan/2021:21:15:18 +0100] "GET /" "Edg/120.0.0.0" | 192.0.2.7 is an IPv4 address
          ::ffff:192.0.2.7 - - [05/Jan/2021:21:15:18 +0100] "GET /" 200 1    | 192.0.2.7 is an IPv4 address
          Jan  5 20:15:18 mx sshd[7]: Invalid user from 192.0.2.7 port 22    | 192.0.2.7 is an IPv4 address
          1609877718.123 45 192.0.2.7 TCP_MISS/200                           | 192.0.2.7 is an IPv4 address
          2021-01-05T20:15:18Z from [::ffff:c000:207]:22                     | is an IPv4 address
          from ::ffff:192.0.2.7 port 22                                      | 192.0.2.7 is an IPv4 address
          2021-01-05T20:15:18Z SRC=3fff:a::5 DST=2001:db8::80                | 2 addresses (3fff:a::5, 2001:db8::80)
          SRC=3fff:a::5 DST=2001:db8::80                                     | 2 addresses
          ::1 - - [05/Jan/2021:21:15:18 +0100] "GET /" 200 1 "3fff:a::5"     | 2 addresses
          192.0.2.7 - - [05/Jan/2021:21:15:18 +0100] "GET //[3fff:a::5]/"    | 2 addresses
          {"t":"2021-01-05T20:15:18Z","to":"3fff:a::5","from":"192.0.2.7"}   | 2 addresses
          3fff:a::5 from 2021-01-05 20:15 UTC to 21:00 UTC                   | 2 times
          3fff:a::5 [05/Jan/2021:21:15:18 +0100] "a" [05/Jan/2021:22:15:18 +0100] "b" | 2 times
          pc.example.net - - [05/Jan/2021:21:15:18 +0100] "GET //[3fff:a::5]/" | only in the request
          pc.example.net - - [05/Jan/2021:21:15:18 +0100] "GET /" 200 1      | no address
          from 3fff:a::5x at 2021-01-05T20:15:18Z                            | no address
          2021-01-05 20:15 UTC                                               | no address
          Jan  5 20:15:18 mx postfix/smtpd[7]: connect from a[3fff:a::5]     | has no year
          3fff:a::5 Jan 5 20:15:18 UTC                                       | has no year
          Jan 5 20:15:18 UTC 2001:db8::5                                     | has no year
          2021/01/05 20:15:18 [error] 7#7: *1 failed, client: 3fff:a::5,     | has no zone
          [Tue Jan 05 20:15:18.123456 2021] [pid 7] [client 3fff:a::5:51234] | has no zone
          3fff:a::5:51234 [05/Jan/2021:20:15:18.123] web 0/0/1/2/3 200       | has no zone
          2021-01-05 20:15:18 -1 3fff:a::5                                   | has no zone
          2021-01-05 21:15:18 z adresu 3fff:a::5                             | has no zone
          3fff:a::5 2021-01-05 20:15 UTC +2h                                 | is not a date with a time
          3fff:a::5 2021-01-05 20:15 UTC +01:00/CET                          | is not a date with a time
          3fff:a::5 2021-07-05 20:15 GMT Daylight Time                       | is not a date with a time
          3fff:a::5 1 day, 2 hours ago                                       | other words before "2 hours ago"
          3fff:a::5 1 month 2 days ago                                       | other words before "2 days ago"
          2021-01-05T20:15:18Z from 3fff:a::****                             | no address
          3fff:a::5 2021-01-05 20:15 CET                                     | ambiguous zone
          3fff:a::5 2021-01-05 20:15 UTC+5.5                                 | ambiguous zone
          3fff:a::5 2021-01-05 20:15 UTC\u221205:00                          | ambiguous zone
          3fff:a::5 2021-01-05 20:15 GMT +1                                  | is not a date with a time
          3fff:a::5 2021-01-05 04:00-05:00                                   | could be a range
          3fff:a::5 01/05/2021 20:15 UTC                                     | is not a date with a time
          14:00:07 refused 3fff:a:0:100:0:0:0:1:51234                        | is not a date with a time
          3fff:a::5 20:15                                                    | is not a date with a time
          02:00:5e:20:00:0b 20:15                                            | is not a date with a time
          02:00:5e:20:00:0b 2021-01-05                                       | is not a date with a time
          """)
  void unclearText_isRefused_andNeverLeadsToTodaysHolder(String text, String message) {
    assertThatExceptionOfType(LookupException.class)
        .isThrownBy(() -> history(text, ""))
        .withMessageContaining(message);
    assertThatExceptionOfType(LookupException.class)
        .isThrownBy(() -> fixture.find(any(text)))
        .withMessageContaining(message)
        .withMessageNotContaining("did you mean");
  }

  @ParameterizedTest
  @ValueSource(strings = {"02:00:5e:20:00:0b", "02 00 5e 20 00 0b", "3fff:a::5", LINE_WITH_ADDRESS})
  void identifierWithATime_findsItsLeaseOfThatTime(String value) {
    String time = LeaseColumns.time(QueryStoreFixture.NOW);

    assertThat(history(value + " " + time, "").getPeriodsList()).hasSize(1);
    assertThat(history(time + ", " + value, "").getPeriodsList()).hasSize(1);
    assertThat(history(value + ", at 2 hours ago", "").getTo())
        .isEqualTo(QueryStoreFixture.NOW - 7_200);
  }

  @ParameterizedTest
  @ValueSource(strings = {"02:00:5e:20:00:0c", "02 00 5e 20 00 0c", "line-8"})
  void identifierWithoutLeases_keepsItsTime(String value) {
    assertThat(history(value + " 2021-01-05T20:15:18Z", "").getTo()).isEqualTo(TIME);
    assertThat(history("2021-01-05 20:15:18 UTC - 1/3", "").getTo()).isEqualTo(TIME);
    assertThat(history("3fff:a::5 now", "").getFrom()).isEqualTo(QueryStoreFixture.NOW);
  }

  @Test
  void lineThatContainsATime_isFoundAsItIs() {
    assertThat(fixture.leases(any(LINE_WITH_TIME))).hasSize(1);
    assertThat(history(LINE_WITH_TIME, "now").getPeriodsList()).hasSize(1);
    assertThat(history(LINE_WITH_TIME + " 0s ago", "").getPeriodsList()).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "192.0.2.1 eth 1/1/03:10",
        "192.0.2.1 atm 3/1:10.35",
        "olt-7 10:20",
        "20:00:0b",
        "10:20:30",
        "Gi0/0/1:10-20",
        "order-2021-01-05"
      })
  void lineThatResemblesATimeOrAnAddress_isNotRefused(String text) {
    assertThat(fixture.leases(any(text))).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "3fff:a::5 2021-01-05 20:15 UTC",
        "3fff:a::5 - - [05/Jan/2021:21:15:18 +0100] \"GET / HTTP/1.1\" 200 1"
      })
  void addressWithATime_needsNoSearchForAnIdentifier(String text) {
    List<String> searched = new ArrayList<>();

    assertThat(ValueWithTime.find(text, searched::add).map(ValueWithTime::value))
        .contains("3fff:a::5");
    assertThat(searched).isEmpty();
  }

  @Test
  void timeInTheValueAndAnotherTime_areRefused() {
    assertThatExceptionOfType(LookupException.class)
        .isThrownBy(() -> history("3fff:a::5 2021-01-05T20:15:18Z", "now"))
        .withMessageContaining("another time");
  }
}

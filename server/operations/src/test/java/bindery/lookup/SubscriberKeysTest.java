package bindery.lookup;

import static bindery.lookup.LookupFixture.ascii;
import static bindery.lookup.LookupFixture.grant;
import static bindery.lookup.LookupFixture.relayed;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.Exchange;
import bindery.model.OptionCode;
import bindery.query.QueryStoreFixture;
import bindery.v1.FindLeasesRequest;
import bindery.v1.HoldingPeriod;
import bindery.v1.LeaseHistoryRequest;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests lookups by a cable modem's address, and by a remote-ID without an enterprise number. */
final class SubscriberKeysTest {
  private static final String PREFIX = "3fff:0:0:100::/56";

  private static Exchange.Builder behind(int code, String data) {
    return relayed(
        grant("0003000102005e20000b", PREFIX),
        new LookupFixture.Hop("2001:db8:a::1", Map.of(code, data)));
  }

  private static Exchange.Builder behindModem(String last) {
    return behind(
        OptionCode.VENDOR_OPTS, "0000118b" + "04010002abcd" + "0402000602005e0053" + last);
  }

  @Test
  void modem_isFoundAndShownAndItsChangeIsAMove(@TempDir Path directory) {
    try (LookupFixture fixture = LookupFixture.open(directory)) {
      fixture.store.feed(behindModem("c1"));
      assertThat(fixture.leases(FindLeasesRequest.newBuilder().setValue("0200.5e00.53c1")))
          .containsExactly(PREFIX);

      fixture
          .store
          .at(QueryStoreFixture.NOW + 9)
          .feed(behindModem("c2").setCltt(QueryStoreFixture.NOW + 9));
      var periods =
          fixture
              .history(LeaseHistoryRequest.newBuilder().setAddress(PREFIX).build())
              .getPeriodsList();

      assertThat(periods)
          .extracting(period -> period.getHolder().getModemAddress())
          .containsExactly("02:00:5e:00:53:c1", "02:00:5e:00:53:c2");
      assertThat(periods.get(0).getEnd()).isEqualTo(HoldingPeriod.End.MOVED);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "0000118b", "0000118b04020009aa", "000000090402000602005e0053c1"})
  void vendorOption_malformedOrOfAnotherVendor_isNoModem(String data, @TempDir Path directory) {
    try (LookupFixture fixture = LookupFixture.open(directory)) {
      fixture.store.feed(behind(OptionCode.VENDOR_OPTS, data));

      assertThat(fixture.find(FindLeasesRequest.newBuilder().setValue(PREFIX)).getLeasesList())
          .extracting(lease -> lease.getHolder().getModemAddress())
          .containsExactly("");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"caller-0042", "12:34:56", "4711"})
  void remoteId_withoutEnterpriseNumber_isFoundAndShownAsText(
      String text, @TempDir Path directory) {
    try (LookupFixture fixture = LookupFixture.open(directory)) {
      Exchange.Builder exchange = behind(OptionCode.REMOTE_ID, ascii(text));
      fixture.store.feed(
          text.length() < 5 ? exchange.clearRemoteIds() : exchange); // as the feed does

      assertThat(fixture.find(FindLeasesRequest.newBuilder().setRemoteId(text)).getLeasesList())
          .flatExtracting(lease -> lease.getHolder().getRemoteIdsList())
          .containsExactly(text);
    }
  }
}

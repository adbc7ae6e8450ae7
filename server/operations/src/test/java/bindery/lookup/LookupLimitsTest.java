package bindery.lookup;

import static bindery.lookup.LookupFixture.grant;
import static bindery.lookup.LookupFixture.relayed;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import bindery.lookup.LookupFixture.Hop;
import bindery.query.QueryStoreFixture;
import bindery.v1.FindLeasesRequest;
import bindery.v1.LeaseHistoryRequest;
import bindery.v1.LeaseHistoryResponse;
import bindery.v1.LookupSummary;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which lookups wait for memory, and that they return it. */
final class LookupLimitsTest {
  private static final String POOL = "2001:db8:a::/64";
  private static final int LEASES = 1_000;

  @AutoClose private LookupFixture fixture;

  @BeforeEach
  void open(@TempDir Path directory) {
    fixture = LookupFixture.open(directory);
  }

  private void feed(int interfaceIdBytes) {
    Hop relay = new Hop("2001:db8:a::1", Map.of(18, "00".repeat(interfaceIdBytes)));
    for (int first = 1; first <= LEASES; first += 20) {
      String[] leases =
          IntStream.range(first, first + 20)
              .mapToObj("2001:db8:a::%x"::formatted)
              .toArray(String[]::new);
      fixture.store.feed(relayed(grant(QueryStoreFixture.client(first).toString(), leases), relay));
    }
  }

  private static FindLeasesRequest.Builder value(String value) {
    return FindLeasesRequest.newBuilder().setValue(value);
  }

  private LeaseHistoryResponse history(String address) {
    return fixture.history(LeaseHistoryRequest.newBuilder().setAddress(address).build());
  }

  @Test
  void withoutAnyPermit_largeLookupsAreRefused_butOneAddressIsAnswered() {
    feed(10);
    fixture.limits.largeResults.drainPermits();
    fixture.limits.scans.drainPermits();
    fixture.limits.waiting.drainPermits();

    assertThatThrownBy(() -> fixture.find(value(POOL))).hasMessageContaining("too many");
    assertThatThrownBy(() -> history(POOL)).hasMessageContaining("too many");
    assertThat(fixture.leases(value("2001:db8:a::7"))).hasSize(1);
    assertThat(history("2001:db8:a::7").getPeriodsList()).hasSize(1);
  }

  @Test
  void largeResult_waitsForMemory_andKeepsItUntilSendingEnds() {
    feed(10);
    fixture.limits.largeResults.drainPermits();

    assertThatThrownBy(
            () ->
                fixture.lookup.find(
                    value(POOL).build(),
                    LookupFixture.CALLER,
                    response -> {
                      assertThat(fixture.limits.largeResults.availablePermits()).isZero();
                      if (response.getProgress().getQueued()) {
                        fixture.limits.largeResults.release();
                      } else if (response.getSummary().getResults() == LEASES) {
                        throw LookupException.cancelled();
                      }
                    }))
        .hasMessage("the lookup was cancelled");

    assertThat(fixture.limits.largeResults.availablePermits()).isOne();
    assertThat(fixture.limits.waiting.availablePermits()).isEqualTo(LookupLimits.WAITING_MAX);
  }

  @Test
  void results_withHugeRelayOptions_areTruncatedAndSaySo() {
    feed(30_000);

    for (LookupSummary summary :
        List.of(fixture.find(value(POOL)).getSummary(), history(POOL).getSummary())) {
      assertThat(summary.getTruncated()).isTrue();
      assertThat(summary.getResults()).isBetween(100L, LEASES - 1L);
    }
  }
}

package bindery.store.history;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.Item;
import bindery.store.apply.ApplyFixture;
import com.google.protobuf.ByteString;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that a period keeps the details of its own time, and has no invented end reason. */
final class PeriodDetailsTest extends TimelineTestBase {
  PeriodDetailsTest(@TempDir Path directory) {
    super(directory);
  }

  private static Item grant(long time, String peer, String mac, String hostname) {
    Item.Builder item =
        at(time, X).fromKea().line("port 7", peer).put(P, 900, 900).item().toBuilder();
    item.getExchangeBuilder()
        .setHardwareAddress(ByteString.fromHex(mac))
        .getLeasesBuilder(0)
        .setHostname(hostname);
    return item.build();
  }

  private List<String> details(long time) {
    return timeline(IN_P, time, time).periods().stream()
        .map(period -> period.hardwareAddress().hex() + " " + period.description().hostname())
        .toList();
  }

  @ParameterizedTest
  @CsvSource({
    "fe80::1,02005e0053b2,old",
    "fe80::2,02005e0053b2,old",
    "fe80::1,02005e0053b1,new",
    "fe80::1,'',old"
  })
  void changedDetails_leaveThePastAsItWas(String peer, String mac, String hostname) {
    ApplyFixture.Feed kea = start();
    send(kea, 10, grant(10, "fe80::1", "02005e0053b1", "old"));
    send(kea, 20, grant(20, peer, mac, hostname));
    send(kea, 30, grant(30, peer, mac, hostname));

    assertThat(periods(0, 30)).containsExactly("X 10..20 UPDATED", "X 20..930 REASON_UNSPECIFIED");
    assertThat(details(15)).containsExactly("02005e0053b1 old");
    assertThat(details(25)).containsExactly(mac + " " + hostname);
  }

  @Test
  void firstRelayDataAndAssumedRelease_areNeutral() {
    ApplyFixture.Feed kea = start();
    send(kea, 10, at(10, X).fromKea().put(P).item());
    send(kea, 20, grant(20, "fe80::1", "", ""));
    Item.Builder end = endedAt(30, at(20, X).end(P)).toBuilder();
    end.getExchangeBuilder().getLeasesBuilder(0).setEndReasonAssumed(true);
    send(kea, 30, end.build());

    assertThat(periods(0, 30)).containsExactly("X 10..20 UPDATED", "X 20..30 ENDED");
  }
}

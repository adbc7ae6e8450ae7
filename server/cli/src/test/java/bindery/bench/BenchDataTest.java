package bindery.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Checks how generated clients are spread over relays. */
final class BenchDataTest {
  @Test
  void exchange_fewClientsPerRelay_fillsRelaysEvenly() {
    BenchData data = new BenchData(120, 10);

    Map<?, Long> byRelay =
        IntStream.range(0, 120)
            .mapToObj(client -> data.exchange(client, 1).getExchange().getRelaySource())
            .collect(Collectors.groupingBy(source -> source, Collectors.counting()));

    assertThat(byRelay.values()).hasSize(12).containsOnly(10L);
    assertThat(data.links()).hasSize(12);
  }

  @Test
  void new_tooManyRelays_throwsWithValidRange() {
    assertThatThrownBy(() -> new BenchData(1_000_000, 10))
        .hasMessage("10 clients per relay (expected 17..50000)");
  }
}

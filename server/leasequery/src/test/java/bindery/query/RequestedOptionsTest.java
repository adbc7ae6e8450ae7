package bindery.query;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Tests which stored options are returned for an option request. */
final class RequestedOptionsTest {
  private static String filter(RequestedOptions requested, String stored) {
    byte[] bytes = HexFormat.of().parseHex(stored);
    int size = requested.filterInPlace(bytes, bytes.length);
    return HexFormat.of().formatHex(Arrays.copyOf(bytes, size));
  }

  // S-52
  @Test
  void filterInPlace_keepsRequestedOptionsInOrder() {
    String stored = "00270002aabb" + "00380000" + "00170001ff";

    assertThat(filter(RequestedOptions.of(List.of(23, 39), Set.of()), stored))
        .isEqualTo("00270002aabb" + "00170001ff");
    assertThat(filter(RequestedOptions.of(List.of(56), Set.of()), stored)).isEqualTo("00380000");
    assertThat(filter(RequestedOptions.of(List.of(99), Set.of()), stored)).isEmpty();
  }

  // S-53: sensitive options, which may include relay data, are omitted even if requested.
  @Test
  void of_sensitiveOption_isOmitted() {
    RequestedOptions requested = RequestedOptions.of(List.of(23, 39, 47), Set.of(39, 47));

    assertThat(filter(requested, "00270002aabb" + "00170001ff")).isEqualTo("00170001ff");
    assertThat(requested.wantsRelayData()).isFalse();
  }

  // T-11, S-47: relay options and structural options are never copied from the stored options.
  @Test
  void of_relayAndStructuralOptions_areIgnored() {
    List<Integer> codes = List.of(1, 2, 5, 13, 18, 26, 37, 38, 45, 46, 48, 53, 79, 100, 101, 102);

    assertThat(RequestedOptions.of(codes, Set.of()).wantsOptions()).isFalse();
    assertThat(RequestedOptions.of(codes, Set.of()).wantsRelayData()).isFalse();
  }

  // S-56
  @Test
  void of_relayData_onlyWhenRequested() {
    assertThat(RequestedOptions.of(List.of(47), Set.of()).wantsRelayData()).isTrue();
    assertThat(RequestedOptions.of(List.of(47), Set.of()).wantsOptions()).isFalse();
    assertThat(RequestedOptions.of(List.of(39), Set.of()).wantsRelayData()).isFalse();
    assertThat(RequestedOptions.of(List.of(), Set.of())).isSameAs(RequestedOptions.NONE);
  }
}

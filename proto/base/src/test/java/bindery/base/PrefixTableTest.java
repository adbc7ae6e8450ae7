package bindery.base;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class PrefixTableTest {
  private final PrefixTable<String> table = new PrefixTable<>();

  @BeforeEach
  void addNestedPrefixesOutOfOrder() {
    table.add(Ipv6Prefix.parse("2001:db8:1::/48"), "middle");
    table.add(Ipv6Prefix.parse("2001:db8::/32"), "outer");
    table.add(Ipv6Prefix.parse("2001:db8:1::/64"), "inner");
    table.add(Ipv6Prefix.parse("2001:db8:1::/48"), "second middle");
  }

  @Test
  void longestMatch_address_returnsAllValuesOfTheLongestPrefix() {
    assertThat(table.longestMatch(Ipv6Address.parse("2001:db8:1::1")))
        .isEqualTo(new PrefixTable.Match<>(64, List.of("inner")));
    assertThat(table.longestMatch(Ipv6Address.parse("2001:db8:1:1::1")))
        .isEqualTo(new PrefixTable.Match<>(48, List.of("middle", "second middle")));
    assertThat(table.longestMatch(Ipv6Address.parse("3fff::1")))
        .isEqualTo(new PrefixTable.Match<>(-1, List.of()));
  }

  @Test
  void longestMatch_prefix_ignoresLongerPrefixes() {
    assertThat(table.longestMatch(Ipv6Prefix.parse("2001:db8:1::/56")).length()).isEqualTo(48);
  }

  @Test
  void forEachContaining_reportsTheLongestFirst() {
    List<String> found = new ArrayList<>();

    table.forEachContaining(
        Ipv6Prefix.parse("2001:db8:1::/56"), (length, value) -> found.add(length + " " + value));

    assertThat(found).containsExactly("48 middle", "48 second middle", "32 outer");
  }
}

package bindery.base;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import java.util.List;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.From;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;

class PrefixCoverTest {
  /** Generates short prefixes, so that many are nested. */
  @Provide
  Arbitrary<Ipv6Prefix> prefixes() {
    return Combinators.combine(
            Arbitraries.longs().between(0, 15), Arbitraries.integers().between(0, 5))
        .as(
            (bits, length) ->
                new Ipv6Prefix(new Ipv6Address(bits << 60, 0).masked(length), length));
  }

  @Property(tries = 500)
  void overlapping_anyPrefixes_matchesLinearSearch(
      @ForAll List<@From("prefixes") Ipv6Prefix> all, @ForAll("prefixes") Ipv6Prefix query) {
    Ipv6Prefix found = new PrefixCover(all).overlapping(query);

    boolean isAny =
        all.stream().anyMatch(prefix -> prefix.contains(query) || query.contains(prefix));
    assertThat(found != null).isEqualTo(isAny);
    if (found != null) {
      assertThat(all).contains(found);
      assertThat(found.contains(query) || query.contains(found)).isTrue();
    }
  }
}

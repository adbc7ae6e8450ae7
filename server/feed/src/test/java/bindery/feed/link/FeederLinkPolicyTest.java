package bindery.feed.link;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.Link;
import bindery.log.v1.Prefix;
import bindery.log.v1.SourceSubnet;
import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import com.google.protobuf.ByteString;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which links a feeder restricted to source kea1 may put. */
final class FeederLinkPolicyTest {
  private static final Set<String> OWN = Set.of("kea1");
  private static final Link THEIRS = link("b", "2001:db8:b::/64 pool 3fff:b00::/40 fe80::b kea2:5");

  /**
   * Parses a link from words: prefixes, pools after {@code pool}, aliases, and SOURCE:ID subnets.
   */
  private static Link link(String name, String words) {
    Link.Builder link = Link.newBuilder().setName(name);
    boolean isPool = false;
    for (String word : words.split(" ", -1)) {
      if (word.indexOf('/') > 0) {
        Ipv6Prefix range = Ipv6Prefix.parse(word);
        Prefix prefix =
            Prefix.newBuilder()
                .setAddress(toByteString(range.address()))
                .setLength(range.length())
                .build();
        var unused = isPool ? link.addPools(prefix) : link.addPrefixes(prefix);
      } else if (word.startsWith("kea")) {
        link.addSubnets(
            SourceSubnet.newBuilder()
                .setSource(word.substring(0, 4))
                .setSubnetId(Long.parseLong(word.substring(5))));
      } else if (!word.equals("pool")) {
        link.addAliases(toByteString(Ipv6Address.parse(word)));
      }
      isPool = word.equals("pool");
    }
    return link.build();
  }

  private static ByteString toByteString(Ipv6Address address) {
    return ByteString.copyFrom(address.toArray());
  }

  /** Returns why the feeder may not put link a. */
  private static Optional<String> violation(String put, Link... existing) {
    Link current =
        Stream.of(existing).filter(link -> link.getName().equals("a")).findFirst().orElse(null);
    return new FeederLinkPolicy(OWN, List.of(existing)).findViolation(current, link("a", put));
  }

  @Test
  void newLink_withOnlyOwnSubnets_isAllowed() {
    assertThat(violation("2001:db8:1::/64 kea1:5 kea1:6")).isEmpty();
    assertThat(violation("2001:db8:1::/64")).contains("has no subnet of source kea1");
    assertThat(violation("2001:db8:1::/64 kea2:5")).contains("has no subnet of source kea1");
    assertThat(violation("2001:db8:1::/64 kea1:5 kea2:5")).contains("has subnets of other sources");
  }

  @Test
  void ownLink_mayBeChangedExceptForForeignSubnets() {
    Link own = link("a", "2001:db8:1::/64 kea1:5");
    assertThat(violation("2001:db8:2::/64 kea1:7", own)).isEmpty();
    assertThat(violation("2001:db8:1::/64 kea1:5 kea2:7", own))
        .contains("would gain or lose subnets of other sources");
  }

  @Test
  void foreignLink_mayBeJoinedButNotChanged() {
    Link shared = link("a", "2001:db8:1::/64 kea2:5");
    assertThat(violation("2001:db8:1::/64 kea2:5 kea1:5", shared)).isEmpty();
    assertThat(violation("2001:db8:2::/64 kea2:5 kea1:5", shared))
        .contains(
            "is shared with other sources and would have its prefixes, pools or aliases changed");
    assertThat(violation("2001:db8:1::/64 kea1:5", shared))
        .contains("would gain or lose subnets of other sources");
    // Put by an operator, without subnets of any source.
    Link forAll = link("a", "2001:db8:1::/64");
    assertThat(violation("2001:db8:2::/64 kea1:5", forAll)).isPresent();
    assertThat(violation("2001:db8:1::/64 kea1:5", forAll)).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "2001:db8:b::/80", // within the other link's prefix
        "2001:db8:b::/64",
        "2001:db8::/32", // around it
        "2001:db8:b::1", // an alias within it
        "fe80::b",
        "3fff:b00:12::/48", // a prefix within its pool
        "pool 3fff:b00:12::/48",
        "pool 3fff:b00::/40",
        "pool 2001:db8:b::/72",
        "2001:db8:1::/64 2001:db8::/32 2001:db8:a::/64" // nested among ranges of its own
      })
  void range_overlappingAForeignLink_isRefusedWithItsName(String range) {
    assertThat(violation(range + " kea1:99", THEIRS))
        .hasValueSatisfying(
            reason ->
                assertThat(reason).startsWith("would gain ").contains("overlaps", "of link b"));
    Link own = link("a", "2001:db8:1::/64 kea1:99");
    assertThat(violation("2001:db8:1::/64 " + range + " kea1:99", own, THEIRS)).isPresent();
    // Shared links and links without subnets also carry other sources' leases.
    assertThat(violation(range + " kea1:99", with(THEIRS, "kea1:5"))).isPresent();
    assertThat(
            violation(range + " kea1:99", THEIRS.toBuilder().clearSubnets().setName("b").build()))
        .isPresent();
  }

  private static Link with(Link link, String subnet) {
    return link.toBuilder().addAllSubnets(link("", subnet).getSubnetsList()).build();
  }

  @Test
  void range_disjointOrWithinAnOwnLink_isAllowed() {
    assertThat(violation("2001:db8:b:1::/64 pool 3fff:c00::/40 fe80::c kea1:9", THEIRS)).isEmpty();
    Link own = link("wide", "2001:db8:a::/48 kea1:1");
    assertThat(violation("2001:db8:a:1::/64 kea1:9", own, THEIRS)).isEmpty();
  }

  @Test
  void range_addedByAnOperator_mayBeKept() {
    Link allowed = link("a", "2001:db8:b::/80 kea1:99");
    assertThat(violation("2001:db8:b::/80 kea1:99", allowed, THEIRS)).isEmpty();
    assertThat(violation("2001:db8:b::/80 2001:db8:1::/64 kea1:99", allowed, THEIRS)).isEmpty();
    assertThat(violation("2001:db8:b::/96 kea1:99", allowed, THEIRS)).isPresent();
    // An existing pool does not allow the same range as a prefix, which takes precedence over
    // pools.
    Link pool = link("a", "pool 3fff:b00::/40 kea1:99");
    assertThat(violation("3fff:b00::/40 kea1:99", pool, THEIRS)).isPresent();
  }

  @Test
  void pool_sharedBySeveralLinks_mayBeAdded() {
    Link second = link("c", "pool 3fff:b00::/40 kea2:6");
    assertThat(violation("pool 3fff:b00::/40 kea1:9", THEIRS, second)).isEmpty();
    assertThat(violation("pool 3fff:b00::/40 pool 3fff:b00::/48 kea1:9", THEIRS, second))
        .isPresent();
    Link twice = link("b", "pool 3fff:b00::/40 pool 3fff:b00::/40 kea2:5");
    assertThat(violation("pool 3fff:b00::/40 kea1:9", twice)).isPresent();
  }
}

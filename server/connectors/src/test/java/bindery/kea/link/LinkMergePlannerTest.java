package bindery.kea.link;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.GeneratedCases;
import bindery.kea.config.KeaLink;
import bindery.model.Bytes;
import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import bindery.v1.Link;
import bindery.v1.SourceSubnet;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class LinkMergePlannerTest {
  /** The links of a simulated cluster, which enforces the rules for a feeder's changes. */
  private final Map<String, Link> stored = new TreeMap<>();

  @Test
  void plan_interfaceIdThatMovesToAnotherSubnet_leavesItsOldLink() {
    KeaLink one = link("s/1", "2001:db8:1::/64", "", 1L);
    KeaLink two = link("s/2", "2001:db8:2::/64", "", 2L);
    List<Link> before = finalLinks(List.of(withInterfaceId(one), two), List.of());

    assertThat(before).extracting(Link::getInterfaceIdsCount).containsExactly(1, 0);
    assertThat(finalLinks(List.of(one, withInterfaceId(two)), before))
        .extracting(Link::getInterfaceIdsCount)
        .containsExactly(0, 1);
  }

  @Test
  void plan_restoringOneOfTwoLinksOfAPort_leavesTheOtherItsInterfaceId() {
    KeaLink modems = withInterfaceId(link("s/1", "2001:db8:1::/64", "", 1L));
    KeaLink routers = withInterfaceId(link("s/2", "2001:db8:2::/64", "", 2L));

    assertThat(restore(routers, modems)).containsExactly("s/2");
  }

  @Test
  void plan_restoringOneOfTwoLinksOfARelay_leavesTheOtherItsAlias() {
    KeaLink modems = link("s/1", "2001:db8:1::/64", "2001:db8:ff::1", 1L);
    KeaLink routers = link("s/2", "2001:db8:2::/64", "2001:db8:ff::1", 2L);

    assertThat(restore(routers, modems)).containsExactly("s/2");
  }

  /** Returns the names of the links that change when a deleted link is imported by itself. */
  private List<String> restore(KeaLink deleted, KeaLink other) {
    apply("s", deleted, other);
    stored.remove(deleted.name());
    return planChanges(List.of(deleted), false, "s", List.copyOf(stored.values()))
        .changes()
        .stream()
        .map(LinkMergePlanner.Change::name)
        .toList();
  }

  private static KeaLink withInterfaceId(KeaLink link) {
    return new KeaLink(
        link.name(),
        link.prefixes(),
        List.of(),
        List.of(),
        link.subnetIds(),
        List.of(Bytes.parse("7635")));
  }

  private static List<Link> finalLinks(List<KeaLink> configured, List<Link> existing) {
    Map<String, Link> links = new TreeMap<>();
    planChanges(configured, true, "s", existing)
        .changes()
        .forEach(change -> links.put(change.link().getName(), change.link()));
    return List.copyOf(links.values());
  }

  private static KeaLink link(String name, String prefixes, String relays, Long... subnetIds) {
    return new KeaLink(
        name,
        words(prefixes).map(Ipv6Prefix::parse).toList(),
        List.of(),
        words(relays).map(Ipv6Address::parse).toList(),
        List.of(subnetIds),
        List.of());
  }

  private static Stream<String> words(String text) {
    return Stream.of(text.split(" ", -1)).filter(word -> !word.isEmpty());
  }

  private static SourceSubnet subnet(String source, long id) {
    return SourceSubnet.newBuilder().setSource(source).setSubnetId(id).build();
  }

  private LinkMergePlanner.Plan plan(String source, KeaLink... links) {
    return planChanges(List.of(links), true, source, List.copyOf(stored.values()));
  }

  private void apply(String source, KeaLink... links) {
    for (LinkMergePlanner.Change change : plan(source, links).changes()) {
      Link link = change.link();
      if (change.isDeletion()) {
        assertThat(stored.remove(link.getName())).isNotNull();
        continue;
      }
      assertThat(link.getSubnetsList())
          .as("a feeder's link has a subnet of its own")
          .anyMatch(subnet -> subnet.getSource().equals(source))
          .allSatisfy(
              subnet ->
                  assertThat(stored.values())
                      .filteredOn(other -> !other.getName().equals(link.getName()))
                      .noneMatch(other -> other.getSubnetsList().contains(subnet)));
      long version = stored.getOrDefault(link.getName(), link).getVersion();
      stored.put(link.getName(), link.toBuilder().setVersion(version + 1).build());
    }
    assertThat(plan(source, links).changes()).as("a second merge changes nothing").isEmpty();
  }

  /** Formats each link as its name, prefixes and subnets. */
  private List<String> links() {
    return stored.values().stream()
        .map(
            link -> {
              LinkContents parts = LinkContents.of(link, "");
              return link.getName()
                  + " "
                  + parts.prefixes
                  + " "
                  + link.getSubnetsList().stream()
                      .map(subnet -> subnet.getSource() + ":" + subnet.getSubnetId())
                      .toList();
            })
        .toList();
  }

  @Test
  void plan_emptyCluster_putsAllAsNew() {
    LinkMergePlanner.Plan plan = plan("a", link("a/1", "2001:db8:1::/64", "", 1L));

    assertThat(plan.changes()).hasSize(1);
    assertThat(plan.changes().get(0).storedVersion()).isZero();
    assertThat(plan.changes().get(0).link().getName()).isEqualTo("a/1");
    assertThat(plan.changes().get(0).link().getSubnetsList()).containsExactly(subnet("a", 1));
  }

  @Test
  void plan_relayOutsideThePrefixes_isAnAlias() {
    LinkMergePlanner.Plan plan =
        plan(
            "a",
            link(
                "net",
                "2001:db8:1::/64 2001:db8:2::/64",
                "2001:db8:2::1 fe80::1 2001:db8:9::1",
                1L,
                2L));

    assertThat(plan.changes().get(0).link().getAliasesList())
        .extracting(ByteString::toByteArray)
        .extracting(bytes -> Ipv6Address.of(bytes).toString())
        .containsExactlyInAnyOrder("fe80::1", "2001:db8:9::1");
  }

  @Test
  void plan_secondServerOfAPair_joinsByPrefix() {
    apply("a", link("a/1", "2001:db8:1::/64", "", 1L));
    apply("b", link("b/9", "2001:db8:1::/64 2001:db8:2::/64", "", 9L, 10L));

    assertThat(links()).containsExactly("a/1 [2001:db8:1::/64, 2001:db8:2::/64] [a:1, b:9, b:10]");
  }

  private List<Link> duplicates(String... sources) {
    List<Link> links = new ArrayList<>();
    for (String source : sources) {
      Link created =
          plan(source, link(source + "/1", "2001:db8:1::/64", "", 1L)).changes().get(0).link();
      links.add(created.toBuilder().setId(links.size() + 1).setVersion(1).build());
    }
    return links;
  }

  private static List<LinkMergePlanner.Change> merge(
      String source, List<Link> links, Set<String> created) {
    KeaLink own = link(source + "/1", "2001:db8:1::/64", "", 1L);
    return LinkMergePlanner.plan(List.of(own), true, source, links, Set.of(), created).changes();
  }

  @Test
  void plan_linksCreatedAtOnce_allMergeIntoTheOldest() {
    List<Link> links = duplicates("c", "a", "b");

    assertThat(merge("c", links, Set.of("c/1"))).isEmpty();
    assertThat(merge("b", links, Set.of("b/1")))
        .extracting(LinkMergePlanner.Change::name)
        .containsOnly("b/1", "c/1");
  }

  @Test
  void plan_mergedDuplicateThatTheFeederMayNotDelete_isNotUsedAgain() {
    List<Link> links = duplicates("a", "b");
    links.forEach(link -> stored.put(link.getName(), link));
    merge("b", links, Set.of("b/1")).stream()
        .filter(change -> !change.isDeletion())
        .forEach(change -> stored.put(change.name(), change.link()));

    assertThat(merge("b", List.copyOf(stored.values()), Set.of()))
        .singleElement()
        .matches(LinkMergePlanner.Change::isDeletion);
  }

  @Test
  void plan_importedAgain_changesNothing() {
    KeaLink link = link("net", "2001:db8:1::/64", "fe80::1", 1L);
    apply("a", link);

    assertThat(plan("a", link).unchanged()).containsExactly("net");
  }

  @Test
  void plan_subnetPrefixChanged_keepsItsLink() {
    apply("a", link("a/1", "2001:db8:1::/64", "", 1L));
    apply("a", link("a/1", "2001:db8:8::/64", "", 1L));

    assertThat(links()).containsExactly("a/1 [2001:db8:8::/64] [a:1]");
  }

  @Test
  void plan_subnetsMovedIntoASharedNetwork_areOneLink() {
    apply(
        "a", link("a/1", "2001:db8:1::/64", "fe80::1", 1L), link("a/2", "2001:db8:2::/64", "", 2L));
    apply("b", link("b/7", "2001:db8:2::/64", "", 7L));
    apply("a", link("net", "2001:db8:1::/64 2001:db8:2::/64", "", 1L, 2L));

    assertThat(links()).containsExactly("a/1 [2001:db8:1::/64, 2001:db8:2::/64] [b:7, a:1, a:2]");
  }

  @Test
  void plan_subnetMovedOutOfASharedNetwork_isALinkOfItsOwn() {
    apply("a", link("net", "2001:db8:1::/64 2001:db8:2::/64", "", 1L, 2L));
    apply("a", link("a/1", "2001:db8:1::/64", "", 1L), link("net", "2001:db8:2::/64", "", 2L));

    assertThat(links())
        .containsExactly("a/1 [2001:db8:1::/64] [a:1]", "net [2001:db8:2::/64] [a:2]");
  }

  @Test
  void plan_subnetMovedToAnotherSharedNetwork_movesToItsLink() {
    apply(
        "a",
        link("one", "2001:db8:1::/64 2001:db8:2::/64", "", 1L, 2L),
        link("two", "2001:db8:3::/64", "", 3L));
    apply(
        "a",
        link("one", "2001:db8:1::/64", "", 1L),
        link("two", "2001:db8:2::/64 2001:db8:3::/64", "", 2L, 3L));

    assertThat(links())
        .containsExactly(
            "one [2001:db8:1::/64] [a:1]", "two [2001:db8:2::/64, 2001:db8:3::/64] [a:2, a:3]");
  }

  // This happens with tools that number subnets by list position.
  @Test
  void plan_subnetsRenumbered_movesTheIds() {
    apply(
        "a",
        link("a/1", "2001:db8:1::/64", "", 1L),
        link("a/2", "2001:db8:2::/64", "", 2L),
        link("a/3", "2001:db8:3::/64", "", 3L));
    apply(
        "a",
        link("a/1", "2001:db8:2::/64", "", 1L),
        link("a/2", "2001:db8:3::/64", "", 2L),
        link("a/3", "2001:db8:4::/64", "", 3L));

    assertThat(links())
        .containsExactly(
            "a/1 [2001:db8:1::/64] [a:4294967295]",
            "a/2 [2001:db8:2::/64] [a:1]",
            "a/2001:db8:4::/64 [2001:db8:4::/64] [a:3]",
            "a/3 [2001:db8:3::/64] [a:2]");
  }

  @Test
  void plan_lastSubnetDeleted_leavesTheOthersAlone() {
    KeaLink first = link("a/1", "2001:db8:1::/64", "", 1L);
    apply("a", first, link("a/2", "2001:db8:2::/64", "", 2L));
    apply("a", first);

    assertThat(links())
        .containsExactly("a/1 [2001:db8:1::/64] [a:1]", "a/2 [2001:db8:2::/64] [a:2]");
  }

  @Test
  void plan_nameUsedByOtherSource_isPrefixedWithSource() {
    apply("a", link("lan", "2001:db8:1::/64", "", 1L));
    apply("b", link("lan", "2001:db8:7::/64", "", 1L));

    assertThat(links())
        .containsExactly("b/lan [2001:db8:7::/64] [b:1]", "lan [2001:db8:1::/64] [a:1]");
  }

  @Test
  void plan_relayRemoved_losesItsAliasUnlessTheConfigurationIsIncomplete() {
    apply("a", link("a/1", "2001:db8:1::/64", "2001:db8:9::1", 1L));
    KeaLink later = link("a/1", "2001:db8:1::/64", "", 1L);
    assertThat(planChanges(List.of(later), false, "a", List.copyOf(stored.values())).changes())
        .isEmpty();

    apply("a", later);

    assertThat(stored.values()).extracting(Link::getAliasesCount).containsExactly(0);
  }

  @Test
  void plan_linkOfAnOperator_keepsWhatTheConfigurationLacks() {
    apply("a", link("north", "2001:db8:1::/64 2001:db8:2::/64", "2001:db8:9::1", 1L, 2L));

    assertThat(plan("a", link("a/1", "2001:db8:1::/64", "", 1L)).changes()).isEmpty();
  }

  @Test
  void plan_sharedLink_losesOnlyTheRelayThatGotAnotherSubnet() {
    apply("a", link("a/1", "2001:db8:1::/64", "2001:db8:2::1", 1L));
    apply("b", link("b/1", "2001:db8:1::/64", "2001:db8:9::1", 1L));

    apply("a", link("a/1", "2001:db8:1::/64", "", 1L), link("a/2", "2001:db8:2::/64", "", 2L));

    assertThat(stored.values())
        .flatExtracting(link -> LinkContents.of(link, "a").aliases)
        .containsExactly(Ipv6Address.parse("2001:db8:9::1"));
  }

  private String onlyLink(Predicate<LinkContents> matches) {
    List<String> names =
        stored.values().stream()
            .filter(link -> matches.test(LinkContents.of(link, "a")))
            .map(Link::getName)
            .toList();
    assertThat(names).hasSize(1);
    return names.get(0);
  }

  @Test
  void plan_randomConfigChanges_keepEachLeaseOnItsLink() {
    for (int seed = 0; seed < GeneratedCases.count(2_000); seed++) {
      Random random = new Random(seed);
      boolean hasNetworks = random.nextBoolean();
      stored.clear();

      for (int change = 0; change < 4; change++) {
        KeaLink[] links = randomConfig(random, hasNetworks);
        apply("a", links);
        Set<String> names = new HashSet<>();
        for (KeaLink link : links) {
          Set<String> linkNames = new HashSet<>();
          for (int i = 0; i < link.prefixes().size(); i++) {
            Ipv6Prefix subnetPrefix = link.prefixes().get(i);
            long id = link.subnetIds().get(i);
            linkNames.add(onlyLink(contents -> contents.subnetIds.contains(id)));
            // The prefix decides for a lease that still has an earlier id.
            linkNames.add(onlyLink(contents -> contents.prefixes.contains(subnetPrefix)));
          }
          assertThat(linkNames).as("seed " + seed).hasSize(1);
          assertThat(names.addAll(linkNames)).as("seed " + seed).isTrue();
        }
      }
    }
  }

  // Up to six subnets from eight prefixes, numbered by position or at random, some in shared
  // networks.
  private static KeaLink[] randomConfig(Random random, boolean hasNetworks) {
    List<Integer> prefixes = new ArrayList<>(List.of(1, 2, 3, 4, 5, 6, 7, 8));
    Collections.shuffle(prefixes, random);
    List<Integer> ids = new ArrayList<>(List.of(1, 2, 3, 4, 5, 6, 7, 8));
    if (random.nextBoolean()) {
      Collections.shuffle(ids, random);
    }
    Map<String, KeaLink> links = new TreeMap<>();
    for (int i = 0; i < 1 + random.nextInt(6); i++) {
      long id = ids.get(i);
      String name = hasNetworks && random.nextBoolean() ? "net" + random.nextInt(3) : "a/" + id;
      KeaLink one = link(name, "2001:db8:" + prefixes.get(i) + "::/64", "", id);
      links.merge(
          name,
          one,
          (first, more) ->
              new KeaLink(
                  name,
                  Stream.concat(first.prefixes().stream(), more.prefixes().stream()).toList(),
                  List.of(),
                  List.of(),
                  Stream.concat(first.subnetIds().stream(), more.subnetIds().stream()).toList(),
                  List.of()));
    }
    return links.values().toArray(new KeaLink[0]);
  }

  private static LinkMergePlanner.Plan planChanges(
      List<KeaLink> links, boolean isComplete, String source, Iterable<Link> existing) {
    return LinkMergePlanner.plan(links, isComplete, source, existing, Set.of(), Set.of());
  }
}

package bindery.store.apply;

import bindery.log.v1.Link;
import bindery.log.v1.Prefix;
import bindery.log.v1.SourceSubnet;
import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import bindery.model.LeaseKey;
import com.google.protobuf.ByteString;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Stream;

/** Models link resolution by checking every link in turn. */
final class ApplyModelLinks {
  /**
   * Holds a lease's link hint. The subnet counts only if {@code source} is not empty.
   *
   * @param source as in {@link ApplyModelState.Origin#source}
   * @param linkAddress empty if not given
   */
  record Hint(String name, String source, long subnet, ByteString linkAddress) {
    boolean isEmpty() {
      return name.isEmpty() && source.isEmpty() && linkAddress.isEmpty();
    }
  }

  private final Map<String, Link> byName;
  private final Map<String, String> sourceNames;

  /**
   * Creates the model.
   *
   * @param sourceNames a live view of the current sources' names
   */
  ApplyModelLinks(Map<String, Link> links, Map<String, String> sourceNames) {
    byName = new TreeMap<>(links);
    this.sourceNames = sourceNames;
  }

  Map<String, Link> byName() {
    return byName;
  }

  Collection<Link> all() {
    return byName.values();
  }

  private static Ipv6Prefix prefix(Prefix prefix) {
    return new Ipv6Prefix(address(prefix.getAddress()), prefix.getLength());
  }

  private static Ipv6Address address(ByteString bytes) {
    return Ipv6Address.of(bytes.toByteArray());
  }

  private static List<Ipv6Prefix> onLink(Link link) {
    Stream<Ipv6Prefix> aliases =
        link.getAliasesList().stream().map(alias -> new Ipv6Prefix(address(alias), 128));
    return Stream.concat(link.getPrefixesList().stream().map(ApplyModelLinks::prefix), aliases)
        .toList();
  }

  private static List<Ipv6Prefix> pools(Link link) {
    return link.getPoolsList().stream().map(ApplyModelLinks::prefix).toList();
  }

  // Returns the length of the longest range of any link that contains the target, or -1.
  private int longest(Ipv6Prefix target, Function<Link, List<Ipv6Prefix>> ranges) {
    return all().stream()
        .flatMap(link -> ranges.apply(link).stream())
        .filter(range -> range.contains(target))
        .mapToInt(Ipv6Prefix::length)
        .max()
        .orElse(-1);
  }

  // Returns the only link with a range of that length that contains the target.
  private OptionalInt unique(
      Ipv6Prefix target, int length, Function<Link, List<Ipv6Prefix>> ranges) {
    Set<Integer> ids = new HashSet<>();
    for (Link link : all()) {
      for (Ipv6Prefix range : ranges.apply(link)) {
        if (range.length() == length && range.contains(target)) {
          ids.add(link.getId());
        }
      }
    }
    return ids.size() == 1 ? OptionalInt.of(ids.iterator().next()) : OptionalInt.empty();
  }

  OptionalInt byHint(Hint hint) {
    return first(byNameOrLinkAddress(hint), bySubnet(hint));
  }

  private static OptionalInt first(OptionalInt one, OptionalInt other) {
    return one.isPresent() ? one : other;
  }

  private OptionalInt byNameOrLinkAddress(Hint hint) {
    Link named = byName.get(hint.name());
    if (named != null) {
      return OptionalInt.of(named.getId());
    }
    return byLinkAddress(hint);
  }

  OptionalInt bySubnet(Hint hint) {
    String source = sourceNames.getOrDefault(hint.source(), "");
    SourceSubnet subnet = ApplyFixture.subnet(source, hint.subnet());
    return all().stream()
        .filter(link -> !source.isEmpty() && link.getSubnetsList().contains(subnet))
        .mapToInt(Link::getId)
        .findFirst();
  }

  private OptionalInt byLinkAddress(Hint hint) {
    if (hint.linkAddress().isEmpty()) {
      return OptionalInt.empty();
    }
    Ipv6Prefix at = new Ipv6Prefix(address(hint.linkAddress()), 128);
    return unique(at, longest(at, ApplyModelLinks::onLink), ApplyModelLinks::onLink);
  }

  /** Returns the later hint, unless it is empty or only the earlier one matches a link. */
  Hint chooseHint(Hint earlier, Hint later) {
    boolean isLost = byHint(later).isEmpty() && byHint(earlier).isPresent();
    return later.isEmpty() || isLost ? earlier : later;
  }

  OptionalInt byHintOrPrefix(LeaseKey key, Hint hint) {
    return first(byNameOrLinkAddress(hint), byPrefixOrPool(key));
  }

  boolean exists(int link) {
    return all().stream().anyMatch(known -> known.getId() == link);
  }

  OptionalInt byPrefixOrPool(LeaseKey lease) {
    int onLink = longest(lease.prefix(), ApplyModelLinks::onLink);
    int pool = longest(lease.prefix(), ApplyModelLinks::pools);
    return pool > onLink
        ? unique(lease.prefix(), pool, ApplyModelLinks::pools)
        : unique(lease.prefix(), onLink, ApplyModelLinks::onLink);
  }
}

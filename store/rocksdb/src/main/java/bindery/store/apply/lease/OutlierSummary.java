package bindery.store.apply.lease;

import bindery.log.v1.Outliers;
import bindery.log.v1.Prefix;
import bindery.log.v1.SourceSubnet;
import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import bindery.store.model.Topology;
import com.google.protobuf.ByteString;
import java.util.Comparator;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;

/**
 * Holds the outliers of one link in bounded space; see {@link LinkOutliers}. When it is full, it
 * becomes less precise, but never omits anything. Its limits are part of the replicated rules.
 */
public final class OutlierSummary {
  private static final int RANGES_MAX = 16;
  private static final int SUBNETS_AND_NAMES_MAX = 64;

  private final NavigableSet<Ipv6Prefix> leases = new TreeSet<>();
  private final NavigableSet<Ipv6Prefix> relays = new TreeSet<>();
  private final Set<SourceSubnet> subnets =
      new TreeSet<>(
          Comparator.comparing(SourceSubnet::getSource)
              .thenComparingLong(SourceSubnet::getSubnetId));
  private final Set<String> names = new TreeSet<>();
  private boolean hasOverflow;

  OutlierSummary(Outliers stored) {
    stored.getLeasesList().forEach(range -> leases.add(Topology.of(range)));
    stored.getRelaysList().forEach(range -> relays.add(Topology.of(range)));
    subnets.addAll(stored.getSubnetsList());
    names.addAll(stored.getNamesList());
    hasOverflow = stored.getOverflow();
  }

  public void addLeases(Ipv6Prefix range) {
    add(leases, range);
  }

  public void addRelays(Ipv6Prefix range) {
    add(relays, range);
  }

  public void addSubnet(SourceSubnet subnet) {
    subnets.add(subnet);
    checkOverflow();
  }

  public void addName(String name) {
    names.add(name);
    checkOverflow();
  }

  private void checkOverflow() {
    hasOverflow |= subnets.size() + names.size() > SUBNETS_AND_NAMES_MAX;
    if (hasOverflow) {
      subnets.clear();
      names.clear();
    }
  }

  public void removeSubnet(SourceSubnet subnet) {
    subnets.remove(subnet);
  }

  public void clear() {
    leases.clear();
    relays.clear();
    subnets.clear();
    names.clear();
    hasOverflow = false;
  }

  /** Adds a range to disjoint ones. If there are too many, it aggregates the closest two. */
  private static void add(NavigableSet<Ipv6Prefix> ranges, Ipv6Prefix added) {
    Ipv6Prefix preceding = ranges.floor(added);
    if (preceding != null && preceding.contains(added)) {
      return;
    }
    ranges.removeIf(added::contains);
    ranges.add(added);
    if (ranges.size() > RANGES_MAX) {
      add(ranges, smallestAggregate(ranges));
    }
  }

  private static Ipv6Prefix smallestAggregate(NavigableSet<Ipv6Prefix> ranges) {
    Ipv6Prefix smallest = new Ipv6Prefix(Ipv6Address.UNSPECIFIED, 0);
    Ipv6Address previous = ranges.first().address();
    for (Ipv6Prefix range : ranges.tailSet(ranges.first(), false)) {
      int length = commonBits(previous, range.address());
      if (length > smallest.length()) {
        smallest = new Ipv6Prefix(previous.masked(length), length);
      }
      previous = range.address();
    }
    return smallest;
  }

  private static int commonBits(Ipv6Address one, Ipv6Address other) {
    return one.high() == other.high()
        ? Long.SIZE + Long.numberOfLeadingZeros(one.low() ^ other.low())
        : Long.numberOfLeadingZeros(one.high() ^ other.high());
  }

  public Outliers toProto() {
    Outliers.Builder stored = Outliers.newBuilder();
    leases.forEach(range -> stored.addLeases(toProto(range)));
    relays.forEach(range -> stored.addRelays(toProto(range)));
    return stored.addAllSubnets(subnets).addAllNames(names).setOverflow(hasOverflow).build();
  }

  private static Prefix toProto(Ipv6Prefix range) {
    return Prefix.newBuilder()
        .setAddress(ByteString.copyFrom(range.address().toArray()))
        .setLength(range.length())
        .build();
  }
}

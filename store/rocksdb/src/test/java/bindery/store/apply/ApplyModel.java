package bindery.store.apply;

import bindery.log.v1.Exchange;
import bindery.log.v1.ItemResult;
import bindery.log.v1.Lease;
import bindery.log.v1.Link;
import bindery.model.Bytes;
import bindery.model.DhcpTime;
import bindery.model.Duid;
import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import bindery.model.LeaseKey;
import bindery.model.RemoteId;
import bindery.store.apply.ApplyModelLinks.Hint;
import bindery.store.apply.ApplyModelState.Attributes;
import bindery.store.apply.ApplyModelState.ModelLease;
import bindery.store.apply.ApplyModelState.ModelTombstone;
import bindery.store.apply.ApplyModelState.Origin;
import bindery.store.row.BindingKey;
import bindery.v1.RejectReason;
import com.google.protobuf.ByteString;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Implements the basic lease and binding rules as a simple reference model, with three maps and
 * full scans. Times are seconds since 2000.
 *
 * <p>It is no complete specification: it has no history, holds, guests or server clocks, and each
 * client stays on one line. {@link ApplyPropertiesTest} checks those.
 */
final class ApplyModel {
  private static final int NO_LINK = 0;

  private final Map<LeaseKey, ModelLease> leases = new TreeMap<>();
  private final Map<LeaseKey, ModelTombstone> ended = new TreeMap<>();
  private final Map<BindingKey, Attributes> bindings = new TreeMap<>();
  private final Map<String, String> sourceNames = new TreeMap<>();
  private ApplyModelLinks links = new ApplyModelLinks(Map.of(), sourceNames);

  Map<LeaseKey, ModelLease> leases() {
    return leases;
  }

  Map<LeaseKey, ModelTombstone> ended() {
    return ended;
  }

  Map<BindingKey, Attributes> bindings() {
    return bindings;
  }

  /** Returns the names of the current sources, by model id. */
  Map<String, String> sourceNames() {
    return sourceNames;
  }

  ApplyModelLinks links() {
    return links;
  }

  private static Bytes bytes(ByteString value) {
    return Bytes.of(value.toByteArray());
  }

  private static LeaseKey key(Lease lease) {
    Ipv6Address address = Ipv6Address.of(lease.getAddress().toByteArray());
    return new LeaseKey(
        LeaseKey.Kind.of(lease.getKind()), new Ipv6Prefix(address, lease.getPrefixLength()));
  }

  /** Returns true if the exchange names an unknown link. */
  boolean isRejected(Exchange exchange) {
    return !exchange.getLink().isEmpty() && !links.byName().containsKey(exchange.getLink());
  }

  /** Applies an exchange, and returns null if it was accepted in full. */
  ItemResult.@Nullable Builder exchange(Exchange exchange, Origin origin) {
    if (isRejected(exchange)) {
      return ItemResult.newBuilder()
          .setOutcome(ItemResult.Outcome.REJECTED)
          .setReason(RejectReason.UNKNOWN_LINK_VALUE);
    }
    Duid client = exchange.getClient().isEmpty() ? null : new Duid(bytes(exchange.getClient()));
    return new ExchangeRun(exchange, origin, client).apply();
  }

  /** Applies one exchange: decides every lease against the prior state, then makes the changes. */
  private final class ExchangeRun {
    final Exchange exchange;
    final Origin origin;
    final @Nullable Duid client;
    final long clt;
    final Hint hint;
    final Set<BindingKey> clientBindings = new TreeSet<>();

    ExchangeRun(Exchange exchange, Origin origin, @Nullable Duid client) {
      this.exchange = exchange;
      this.origin = origin;
      this.client = client;
      clt = DhcpTime.ofUnixSeconds(exchange.getCltt());
      hint =
          new Hint(
              exchange.getLink(),
              exchange.hasSubnetId() ? origin.source() : "",
              exchange.getSubnetId(),
              exchange.getLinkAddress());
    }

    ItemResult.@Nullable Builder apply() {
      ItemResult.Builder stale = ItemResult.newBuilder().setOutcome(ItemResult.Outcome.STALE);
      if (exchange.getLeasesCount() == 0) {
        OptionalInt link = links.byHint(hint);
        BindingKey key = new BindingKey(link.orElse(NO_LINK), requireClient());
        Attributes attributes = bindings.get(key);
        if (link.isEmpty() || attributes == null || !isNotOlderThan(attributes.clt())) {
          return stale;
        }
        bindings.put(key, withExchangeAttributes(key, attributes));
        return null;
      }
      List<Integer> resolved = resolveLinks();
      List<Boolean> applies = exchange.getLeasesList().stream().map(this::shouldApply).toList();
      Map<BindingKey, Attributes> before = Map.copyOf(bindings);
      for (int i = 0; i < exchange.getLeasesCount(); i++) {
        Lease lease = exchange.getLeases(i);
        if (applies.get(i)) {
          change(lease, key(lease), resolved.get(i));
        } else {
          stale.addStaleLeases(i);
          lose(lease, key(lease), stale);
        }
      }
      for (BindingKey key : clientBindings) {
        if (isNotOlderThan(before.getOrDefault(key, Attributes.NONE).clt())) {
          bindings.compute(
              key,
              (same, attributes) ->
                  withExchangeAttributes(key, attributes == null ? Attributes.NONE : attributes));
        }
      }
      dropEmpty();
      return stale.getStaleLeasesCount() == 0 ? null : stale;
    }

    Duid requireClient() {
      if (client == null) {
        throw new IllegalStateException("the exchange has no client");
      }
      return client;
    }

    Attributes withExchangeAttributes(BindingKey key, Attributes attributes) {
      if (attributes.clt() == clt && attributes.options().equals(bytes(exchange.getOptions()))) {
        return attributes;
      }
      Set<Duid> relayIds =
          exchange.getRelayIdsList().stream()
              .map(id -> new Duid(bytes(id)))
              .collect(Collectors.toSet());
      Set<RemoteId> remoteIds =
          exchange.getRemoteIdsList().stream()
              .map(id -> new RemoteId(bytes(id)))
              .collect(Collectors.toSet());
      return new Attributes(
          cltAfter(key, attributes),
          origin.now(),
          bytes(exchange.getRelayData()),
          bytes(exchange.getOptions()),
          relayIds,
          remoteIds);
    }

    // An old exchange sets a CLT in the future back no further than to that of the newest lease.
    long cltAfter(BindingKey key, Attributes attributes) {
      if (clt >= attributes.clt() || clt + 2 >= origin.now()) {
        return clt;
      }
      long newest = leasesOf(key).values().stream().mapToLong(ModelLease::clt).max().orElse(0);
      return Math.max(clt, Math.min(attributes.clt(), newest));
    }

    // By CLT.

    boolean isNewerThan(long existing) {
      return clt > existing || (existing > origin.now() && !exchange.getCopy());
    }

    boolean isNotOlderThan(long existing) {
      return isNewerThan(existing) || (clt == existing && !exchange.getCopy());
    }

    boolean shouldApply(Lease lease) {
      ModelLease existing = leases.get(key(lease));
      ModelTombstone tombstone = ended.get(key(lease));
      boolean isOwner = existing != null && belongsToClient(existing);
      boolean decline = lease.getEndReason() == Lease.EndReason.DECLINED;
      return switch (lease.getOperation()) {
        case PUT -> {
          if (existing != null) {
            yield isNewerThan(existing.clt())
                || (isNotOlderThan(existing.clt()) && existing.feeder().equals(origin.feeder()));
          }
          yield tombstone == null
              || isNewerThan(tombstone.clt())
              || (clt == tombstone.clt() && tombstone.isInferredByOtherSync(origin))
              || (isNotOlderThan(tombstone.clt())
                  && (tombstone.feeder().equals(origin.feeder())
                      || (tombstone.client() != null && !tombstone.client().equals(client))));
        }
        case END -> {
          if (existing == null) {
            yield tombstone == null || isNewerThan(tombstone.clt());
          }
          boolean mayEnd = isOwner || decline;
          boolean wins = isOwner || client == null || existing.feeder().equals(origin.feeder());
          yield mayEnd && (isNewerThan(existing.clt()) || (isNotOlderThan(existing.clt()) && wins));
        }
        case SEEN -> isOwner && existing != null && isNotOlderThan(attributesOf(existing).clt());
        case UNRECOGNIZED -> throw new IllegalStateException();
      };
    }

    boolean belongsToClient(ModelLease existing) {
      return existing.binding().client().equals(client);
    }

    Attributes attributesOf(ModelLease existing) {
      return bindings.getOrDefault(existing.binding(), Attributes.NONE);
    }

    // Links.

    List<Integer> resolveLinks() {
      List<Integer> resolved = new ArrayList<>();
      int siblingLink = NO_LINK;
      for (Lease lease : exchange.getLeasesList()) {
        int link = resolveLink(key(lease));
        resolved.add(link);
        if (siblingLink == NO_LINK && lease.getKind() == LeaseKey.Kind.ADDRESS.code()) {
          siblingLink = link;
        }
      }
      for (int i = 0; i < resolved.size(); i++) {
        if (resolved.get(i) == NO_LINK) {
          resolved.set(
              i,
              siblingLink == NO_LINK ? resolveFallback(key(exchange.getLeases(i))) : siblingLink);
        }
      }
      return resolved;
    }

    int resolveLink(LeaseKey key) {
      return links.byHintOrPrefix(key, hintOf(key)).orElse(NO_LINK);
    }

    int resolveFallback(LeaseKey key) {
      return links.bySubnet(hintOf(key)).orElse(currentLink(key));
    }

    Hint hintOf(LeaseKey key) {
      ModelLease existing = leases.get(key);
      return existing == null ? hint : links.chooseHint(existing.hint(), hint);
    }

    int currentLink(LeaseKey key) {
      ModelLease existing = leases.get(key);
      return existing == null ? NO_LINK : existing.binding().link();
    }

    // Changes.

    void change(Lease lease, LeaseKey key, int link) {
      ModelLease existing = leases.get(key);
      switch (lease.getOperation()) {
        case PUT -> put(lease, key, new BindingKey(link, requireClient()));
        case END -> {
          if (existing != null) {
            touch(existing.binding());
            leases.remove(key);
          }
          Duid lastClient = existing == null ? client : existing.binding().client();
          ended.put(
              key,
              new ModelTombstone(
                  lastClient, clt, origin.feeder(), origin.sequence(), origin.now()));
          boolean involvesClient =
              lease.getEndReason() == Lease.EndReason.RELEASED
                  || lease.getEndReason() == Lease.EndReason.DECLINED;
          if (existing != null && belongsToClient(existing) && involvesClient) {
            clientBindings.add(existing.binding());
          }
        }
        case SEEN -> {
          mark(lease, key);
          if (existing != null) {
            clientBindings.add(existing.binding());
          }
        }
        case UNRECOGNIZED -> throw new IllegalStateException();
      }
    }

    void put(Lease lease, LeaseKey key, BindingKey target) {
      ModelLease existing = leases.get(key);
      long granted = DhcpTime.ofUnixSeconds(lease.getGranted());
      long validEnd = end(granted, lease.getValid());
      ModelLease put =
          new ModelLease(
              target,
              clt,
              origin.feeder(),
              origin.sequence(),
              granted,
              Math.min(validEnd, end(granted, lease.getPreferred())),
              validEnd,
              hintOf(key),
              existing != null && belongsToClient(existing)
                  ? existing.markedBy(origin.source(), origin.generation()).holders()
                  : Map.of(origin.source(), origin.generation()));
      clientBindings.add(target);
      if (existing != null && existing.hasSameContent(put)) {
        mark(lease, key);
        return;
      }
      if (existing != null) {
        touch(existing.binding());
      }
      leases.put(key, put);
      ended.remove(key);
      touch(target);
    }

    void lose(Lease lease, LeaseKey key, ItemResult.Builder stale) {
      ModelLease existing = leases.get(key);
      long granted = DhcpTime.ofUnixSeconds(lease.getGranted());
      if (existing == null || !exchange.getCopy() || granted >= existing.granted()) {
        mark(lease, key);
        return;
      }
      if (existing.holders().keySet().equals(Set.of(origin.source()))) {
        stale.setNewerCltt(Math.max(stale.getNewerCltt(), DhcpTime.toUnixSeconds(existing.clt())));
      }
      // The copy of an older grant that has expired does not show that the server has the lease.
      if (end(granted, lease.getValid()) > origin.now()) {
        mark(lease, key);
      }
    }

    void touch(BindingKey key) {
      bindings.put(key, bindings.getOrDefault(key, Attributes.NONE).changedAt(origin.now()));
    }

    void mark(Lease lease, LeaseKey key) {
      ModelLease existing = leases.get(key);
      if (existing != null
          && belongsToClient(existing)
          && lease.getOperation() != Lease.Operation.END) {
        leases.put(key, existing.markedBy(origin.source(), origin.generation()));
      }
    }
  }

  private static long end(long from, int lifetime) {
    return DhcpTime.end(from, Integer.toUnsignedLong(lifetime));
  }

  void dropEmpty() {
    bindings.keySet().retainAll(leases.values().stream().map(ModelLease::binding).toList());
  }

  Map<LeaseKey, ModelLease> leasesOf(BindingKey binding) {
    Map<LeaseKey, ModelLease> found = new TreeMap<>();
    leases.forEach(
        (key, existing) -> {
          if (existing.binding().equals(binding)) {
            found.put(key, existing);
          }
        });
    return found;
  }

  /** Replaces the links. */
  void replaceLinks(Map<String, Link> changed) {
    links = new ApplyModelLinks(changed, sourceNames);
  }
}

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
 * Implements the lease and binding rules of levels 1 and 2 as a simple reference model, with three
 * maps and full scans. Times are seconds since 2000.
 *
 * <p>It is no specification of the newest level: it has no history, lines, holds or guests. {@link
 * ApplyPropertiesTest} checks the later levels.
 */
final class ApplyModel {
  private static final int NO_LINK = 0;

  private final Map<LeaseKey, ModelLease> leases = new TreeMap<>();
  private final Map<LeaseKey, ModelTombstone> ended = new TreeMap<>();
  private final Map<BindingKey, Attributes> bindings = new TreeMap<>();
  private final Map<String, String> sourceNames = new TreeMap<>();
  private ApplyModelLinks links = new ApplyModelLinks(Map.of(), sourceNames, true);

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
        bindings.put(key, withExchangeAttributes(attributes));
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
          mark(lease, key(lease));
        }
      }
      for (BindingKey key : clientBindings) {
        if (isNotOlderThan(before.getOrDefault(key, Attributes.NONE).clt())) {
          bindings.compute(
              key,
              (same, attributes) ->
                  withExchangeAttributes(attributes == null ? Attributes.NONE : attributes));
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

    Attributes withExchangeAttributes(Attributes attributes) {
      Set<Duid> relayIds =
          exchange.getRelayIdsList().stream()
              .map(id -> new Duid(bytes(id)))
              .collect(Collectors.toSet());
      Set<RemoteId> remoteIds =
          exchange.getRemoteIdsList().stream()
              .map(id -> new RemoteId(bytes(id)))
              .collect(Collectors.toSet());
      boolean relayed = exchange.getRelayed();
      return new Attributes(
          clt,
          origin.now(),
          bytes(exchange.getRelayData()),
          bytes(exchange.getOptions()),
          relayed ? relayIds : attributes.relayIds(),
          relayed ? remoteIds : attributes.remoteIds());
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
      if (!links.isSubnetFirst()) {
        return links.byHintOrPrefix(key, hintOf(key)).orElse(NO_LINK);
      }
      OptionalInt hinted = links.byHint(hint);
      return hinted.orElse(
          currentLink(key) == NO_LINK
              ? links.byPrefixOrPool(key).orElse(NO_LINK)
              : currentLink(key));
    }

    int resolveFallback(LeaseKey key) {
      return links.isSubnetFirst() ? NO_LINK : links.bySubnet(hintOf(key)).orElse(currentLink(key));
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
        case PUT -> {
          BindingKey target = new BindingKey(link, requireClient());
          if (existing != null) {
            touch(existing.binding());
          }
          long from = Math.min(DhcpTime.ofUnixSeconds(lease.getGranted()), origin.now());
          long validEnd = end(from, lease.getValid());
          leases.put(
              key,
              new ModelLease(
                  target,
                  clt,
                  origin.feeder(),
                  origin.sequence(),
                  DhcpTime.ofUnixSeconds(lease.getGranted()),
                  Math.min(validEnd, end(from, lease.getPreferred())),
                  validEnd,
                  hintOf(key),
                  existing != null && belongsToClient(existing)
                      ? existing.markedBy(origin.source(), origin.generation()).holders()
                      : Map.of(origin.source(), origin.generation())));
          ended.remove(key);
          touch(target);
          clientBindings.add(target);
        }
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
    links = new ApplyModelLinks(changed, sourceNames, links.isSubnetFirst());
  }

  /** Switches to the rule order in which the subnet id comes last. */
  void resolveSubnetsLast() {
    links = new ApplyModelLinks(links.byName(), sourceNames, false);
  }

  /** Returns the exchange's client and the current holders of its leases. */
  Set<Duid> affectedClients(Exchange exchange) {
    Set<Duid> clients = new TreeSet<>();
    if (!exchange.getClient().isEmpty()) {
      clients.add(new Duid(bytes(exchange.getClient())));
    }
    for (Lease lease : exchange.getLeasesList()) {
      ModelLease existing = leases.get(key(lease));
      if (existing != null) {
        clients.add(existing.binding().client());
      }
    }
    return clients;
  }
}

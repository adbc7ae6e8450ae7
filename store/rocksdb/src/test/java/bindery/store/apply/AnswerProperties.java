package bindery.store.apply;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.Job;
import bindery.model.Duid;
import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import bindery.model.LeaseKey;
import bindery.model.OptionCode;
import bindery.model.RemoteId;
import bindery.store.StoreView;
import bindery.store.apply.lease.LinkResolver;
import bindery.store.row.BindingKey;
import bindery.store.row.BindingState;
import bindery.store.scan.BindingCursor;
import bindery.store.scan.BindingSelector;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Reads the answers of one snapshot as a requestor gets them, and checks that all query types
 * agree.
 */
public final class AnswerProperties {
  private final StoreView view;
  private final long now;
  private final Map<LeaseKey, Answered> all;

  /** Describes a lease in an answer. The lifetimes are the remaining seconds. */
  public record Answered(BindingKey binding, long preferred, long valid) {}

  public AnswerProperties(StoreView view) {
    this.view = view;
    now = view.clusterTime().second();
    all = query(new BindingSelector.All(List.of()));
  }

  public Map<LeaseKey, Answered> leases() {
    return all;
  }

  public void checkQueriesAgree() {
    Map<BindingKey, BindingState> states = new HashMap<>();
    all.values()
        .forEach(
            lease ->
                states.computeIfAbsent(
                    lease.binding(), key -> view.binding(key).orElseThrow().state()));
    for (int link : links()) {
      expect(new BindingSelector.ByLink(List.of(link)), key -> key.link() == link);
    }
    for (Duid relay : LogEntryArbitraries.RELAYS) {
      expect(
          new BindingSelector.ByRelay(relay, List.of()),
          key -> Objects.requireNonNull(states.get(key)).relayIds().contains(relay));
    }
    for (RemoteId remote : LogEntryArbitraries.REMOTES) {
      expect(
          new BindingSelector.ByRemote(remote, List.of()),
          key -> Objects.requireNonNull(states.get(key)).remoteIds().contains(remote));
    }
    for (Duid client : LogEntryArbitraries.CLIENTS) {
      expect(new BindingSelector.ByClient(client, List.of()), key -> key.client().equals(client));
    }
    for (LeaseKey lease : ExchangeGenerator.LEASES) {
      Ipv6Address address = lease.prefix().address();
      Optional<BindingKey> longestMatch =
          all.keySet().stream()
              .filter(each -> each.prefix().contains(address))
              .max(Comparator.comparingInt(each -> each.prefix().length()))
              .map(each -> Objects.requireNonNull(all.get(each)).binding());
      expect(
          new BindingSelector.ByAddress(address, List.of()),
          key -> longestMatch.equals(Optional.of(key)));
    }
  }

  void checkLinksExist() {
    if (view.jobs().stream().noneMatch(Job::hasRehome)) {
      assertThat(links())
          .as("the links")
          .containsAll(all.values().stream().map(lease -> lease.binding().link()).toList());
    }
  }

  private Set<Integer> links() {
    Set<Integer> links = new HashSet<>(Set.of(LinkResolver.NO_LINK));
    view.topology().links().forEach(link -> links.add(link.getId()));
    return links;
  }

  private void expect(BindingSelector selector, Predicate<BindingKey> matches) {
    Map<LeaseKey, Answered> expected = new HashMap<>(all);
    expected.values().removeIf(lease -> !matches.test(lease.binding()));
    assertThat(query(selector)).as("the answer to %s", selector).isEqualTo(expected);
  }

  private Map<LeaseKey, Answered> query(BindingSelector selector) {
    Map<LeaseKey, Answered> found = new HashMap<>();
    try (BindingCursor cursor = view.scan(selector, false, now)) {
      while (cursor.next()) {
        byte[] bytes = new byte[cursor.row().leasesSize()];
        int end = cursor.row().copyLeases(bytes, 0, bytes.length, now, now);
        ByteBuffer options = ByteBuffer.wrap(bytes);
        for (int at = 0; at < end; at += 4 + options.getShort(at + 2)) {
          // RFC 8415 21.6 and 21.22 define these offsets.
          boolean isAddress = options.getShort(at) == OptionCode.IA_ADDRESS;
          int lifetimes = at + (isAddress ? 20 : 4);
          LeaseKey lease =
              isAddress
                  ? LeaseKey.ofAddress(Ipv6Address.of(bytes, at + 4))
                  : LeaseKey.ofPrefix(
                      new Ipv6Prefix(Ipv6Address.of(bytes, at + 13), bytes[at + 12]));
          Answered answered =
              new Answered(
                  cursor.key(),
                  Integer.toUnsignedLong(options.getInt(lifetimes)),
                  Integer.toUnsignedLong(options.getInt(lifetimes + 4)));
          assertThat(found.put(lease, answered)).as("a second holder of %s", lease).isNull();
        }
      }
    }
    return found;
  }
}

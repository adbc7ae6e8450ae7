package bindery.simulator.world;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Records the server's replies: who was given which lease, on which line, from when until when. No
 * answer of Bindery changes it.
 */
public final class Ledger<G extends Grant> {
  // By address, because the length of a prefix can change.
  private final Map<String, List<G>> grants = new TreeMap<>();

  /** Returns the address of a lease, in hexadecimal. */
  public static String addressOf(String lease) {
    return lease.substring(lease.indexOf('/') + 1, lease.lastIndexOf('/'));
  }

  /**
   * Records a reply. It ends only the replaced grant, because two servers can give one prefix to
   * two clients.
   */
  public void add(G grant, @Nullable G replaced) {
    if (replaced != null) {
      replaced.replaceBy(grant);
    }
    grants.computeIfAbsent(addressOf(grant.lease()), unused -> new ArrayList<>()).add(grant);
  }

  /** Records that a client's lease has ended before its expiry. */
  public void end(String lease, String client, long time) {
    for (G grant : at(lease)) {
      if (grant.lease().equals(lease) && grant.client().equals(client)) {
        grant.end(time);
      }
    }
  }

  /** Forgets the grants that ended before this time, so that a long run needs no more memory. */
  public void forgetBefore(long time) {
    grants.values().forEach(list -> list.removeIf(grant -> grant.validUntil() < time));
    grants.values().removeIf(List::isEmpty);
  }

  /** Returns the grants with the address of this lease, oldest first. */
  public List<G> at(String lease) {
    return grants.getOrDefault(addressOf(lease), List.of());
  }

  /** Returns the grants of each address, oldest first. No list is empty. */
  public Collection<List<G>> byAddress() {
    return Collections.unmodifiableCollection(grants.values());
  }

  /** Returns the grants that no later reply has replaced, including those that have ended. */
  public List<G> latest() {
    return grants.values().stream().flatMap(List::stream).filter(it -> !it.isReplaced()).toList();
  }
}

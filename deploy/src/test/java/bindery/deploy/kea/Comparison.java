package bindery.deploy.kea;

import bindery.deploy.PackagedProgram;
import bindery.deploy.WireData;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What a node tells, held against Kea's word: each lease once, on its link, under its client, with
 * what is left of its lifetimes, and found by the relay-IDs and remote-IDs that it came with.
 *
 * <p>A lease that runs out just then may be told of or not; nothing else is left open.
 */
final class Comparison {
  // Kea, the cluster's clock and the requestor each round to seconds, and an answer takes a while.
  private static final long SECONDS_SLACK = 4;
  private static final int REMOTES_MAX = 40;
  private static final int TOLD_MAX = 12;

  private final Node node;
  private final Truth truth;
  private final Set<String> seen = new HashSet<>();
  private final List<String> faults = new ArrayList<>();
  private int compared;

  private Comparison(Node node, Truth truth) {
    this.node = node;
    this.truth = truth;
  }

  /**
   * Compares what is asked for by octets, by each way to ask.
   *
   * @param truth what the servers say; no exchange is under way
   */
  static Comparison of(Truth truth, Node node) throws IOException {
    Comparison comparison = new Comparison(node, truth);
    for (String link : KeaConfig.links()) {
      long before = now();
      comparison.link(link, Told.ofLink(node, link), before);
    }
    comparison.missing();
    comparison.ids();
    return comparison;
  }

  /** Compares what {@code bindery query link} prints. */
  static Comparison of(Truth truth, Node node, PackagedProgram program) throws IOException {
    Comparison comparison = new Comparison(node, truth);
    for (String link : KeaConfig.links()) {
      long before = now();
      comparison.link(link, Told.ofLink(program, node, link), before);
    }
    comparison.missing();
    return comparison;
  }

  /** Fails with the differences, if there are any. */
  void check() {
    if (!faults.isEmpty()) {
      throw new AssertionError(
          node.leasequery()
              + " differs from Kea in "
              + faults.size()
              + " of "
              + compared
              + ":\n"
              + String.join("\n", faults.subList(0, Math.min(TOLD_MAX, faults.size()))));
    }
  }

  private static long now() {
    return System.currentTimeMillis() / 1_000;
  }

  private boolean mustBeTold(Truth.Lease lease) {
    return !lease.isDisputed() && lease.lastsUntil(now() + SECONDS_SLACK + lease.ahead());
  }

  private boolean mayBeTold(Truth.Lease lease) {
    return lease.lastsUntil(truth.at() - SECONDS_SLACK);
  }

  // What a node told of a link, which it was asked for at that instant.
  private void link(String link, List<WireData> told, long before) {
    for (WireData binding : told) {
      long newest = 0;
      for (Map.Entry<String, WireData.Lifetimes> lease : binding.leases().entrySet()) {
        Truth.Lease expected = truth.leases().get(lease.getKey());
        if (!seen.add(lease.getKey())) {
          faults.add("twice: " + lease.getKey() + " of " + binding.client());
        } else if (truth.isPartial() && isNewer(lease.getValue(), expected, before)) {
          newest = Math.max(newest, before - binding.cltAge());
        } else if (expected == null || !mayBeTold(expected)) {
          faults.add("extra: " + lease + " of " + binding.client() + ", to Kea " + expected);
        } else {
          if (!expected.isDisputed()) {
            judge(link, binding, lease, expected, before);
          }
          newest = Math.max(newest, expected.cltt() - expected.ahead());
        }
      }
      if (binding.cltAge() > now() - newest + SECONDS_SLACK) {
        faults.add("age: " + binding + ", to Kea it was heard at " + newest);
      }
    }
  }

  private void judge(
      String link,
      WireData binding,
      Map.Entry<String, WireData.Lifetimes> lease,
      Truth.Lease expected,
      long before) {
    if (!binding.client().equals(expected.client()) || !link.equals(expected.link())) {
      faults.add("holder: " + lease + " of " + binding.client() + ", to Kea " + expected);
    }
    long ahead = expected.ahead();
    if (!isNear(lease.getValue().valid(), expected.validUntil(), ahead, before)
        || !isNear(lease.getValue().preferred(), expected.preferredUntil(), ahead, before)) {
      faults.add("lifetimes: " + lease + " at " + before + ", to Kea " + expected);
    }
  }

  // Whether that may be the word of a server that is down.
  private static boolean isNewer(
      WireData.Lifetimes told, Truth.@Nullable Lease expected, long before) {
    return expected == null || told.valid() > expected.validUntil() - before + SECONDS_SLACK;
  }

  private void missing() {
    truth
        .leases()
        .forEach(
            (key, lease) -> {
              compared++;
              if (mustBeTold(lease) && !seen.contains(key)) {
                faults.add("missing: " + key + ", " + lease);
              }
            });
  }

  private static boolean isNear(long told, long until, long ahead, long before) {
    if (told == Truth.INFINITE || until == Truth.INFINITE) {
      return told == until;
    }
    return told <= Math.max(0, until - before) + SECONDS_SLACK
        && told >= until - ahead - now() - SECONDS_SLACK;
  }

  private void ids() throws IOException {
    Map<String, Truth.Lease> newest = truth.newest();
    followMoves(newest);

    Set<String> relays = all(newest.values().stream().map(Truth.Lease::relays).toList());
    for (String relay : relays) {
      held("relay " + relay, newest, Told.ofRelay(node, relay), l -> l.relays().contains(relay));
    }
    List<String> remotes =
        List.copyOf(all(newest.values().stream().map(Truth.Lease::remotes).toList()));
    int step = Math.max(1, remotes.size() / REMOTES_MAX);
    for (int i = 0; i < remotes.size(); i += step) {
      String remote = remotes.get(i);
      held(
          "remote " + remote,
          newest,
          Told.ofRemote(node, remote),
          l -> l.remotes().contains(remote));
    }
  }

  // A node that has a client where it really was last is right, also if Kea has lost that.
  private void followMoves(Map<String, Truth.Lease> newest) throws IOException {
    for (Map.Entry<String, Truth.Lease> binding : newest.entrySet()) {
      Truth.Lease lease = binding.getValue();
      Set<String> remotes = truth.grantedAt(lease);
      if (!lease.remotes().isEmpty() && !lease.remotes().equals(remotes) && hasAll(remotes)) {
        binding.setValue(lease.movedTo(remotes));
      }
    }
  }

  private boolean hasAll(Set<String> remotes) throws IOException {
    for (String remote : remotes) {
      if (Told.ofRemote(node, remote).isEmpty()) {
        return false;
      }
    }
    return true;
  }

  private static Set<String> all(Collection<Set<String>> sets) {
    return sets.stream().flatMap(Set::stream).collect(Collectors.toCollection(TreeSet::new));
  }

  private void held(
      String query,
      Map<String, Truth.Lease> newest,
      Set<String> told,
      java.util.function.Predicate<Truth.Lease> isMeant) {
    for (Map.Entry<String, Truth.Lease> entry : truth.leases().entrySet()) {
      Truth.Lease lease = entry.getValue();
      Truth.@Nullable Lease binding = newest.get(lease.binding());
      if (lease.isDisputed() || (binding != null && binding.isDisputed())) {
        continue;
      }
      if (binding != null && binding.ahead() > 0) {
        continue; // by two clocks nobody can say which exchange of the client was the last
      }
      if (binding != null && binding.relays().isEmpty() && binding.remotes().isEmpty()) {
        // Granted anew after a release, without a word of its relays: what was known stays.
        continue;
      }
      boolean isExpected = binding != null && isMeant.test(binding);
      if (isExpected && mustBeTold(lease) && !told.contains(entry.getKey())) {
        faults.add("missing by " + query + ": " + entry.getKey() + ", " + lease);
      }
      if (!isExpected && !truth.isPartial() && told.contains(entry.getKey())) {
        faults.add("extra by " + query + ": " + entry.getKey() + ", to Kea " + lease);
      }
    }
  }
}

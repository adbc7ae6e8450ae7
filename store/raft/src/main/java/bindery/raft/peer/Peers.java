package bindery.raft.peer;

import bindery.base.Member;
import bindery.base.Quorum;
import bindery.raft.model.PeerTls;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Holds the list of members and a client for each other member. The list comes from the options
 * until the Raft configuration is known. Thread-safe.
 */
public final class Peers implements AutoCloseable {
  private final String self;
  private final PeerSecurity security;
  private final Optional<DirectoryGate> gate;

  @GuardedBy("this") private final Map<String, Peer> peers = new HashMap<>();

  @GuardedBy("this") private List<Member> members;

  @GuardedBy("this") private boolean closed;

  private record Peer(String address, PeerClient client) {}

  /** Creates clients that accept any reply. */
  public Peers(String self, List<Member> members, Optional<PeerTls> tls) {
    this(self, members, tls, Optional.empty());
  }

  /** Creates clients whose calls pass through the gate, if there is one. */
  public Peers(
      String self, List<Member> members, Optional<PeerTls> tls, Optional<DirectoryGate> gate) {
    this.self = self;
    this.gate = gate;
    security = new PeerSecurity(tls, this::namesAt);
    this.members = List.copyOf(members);
    update(members);
  }

  /** Adds the members that are not listed yet, and returns whether there were any. */
  public synchronized boolean addAll(List<Member> others) {
    List<Member> all = new ArrayList<>(members);
    others.stream().filter(member -> !isMember(member.name())).forEach(all::add);
    boolean hasGrown = all.size() > members.size();
    update(all); // closes no client
    return hasGrown;
  }

  /** Sets the members, and closes the clients of those that were removed or have a new address. */
  public void update(List<Member> newMembers) {
    List<PeerClient> obsolete = new ArrayList<>();
    synchronized (this) {
      if (closed) {
        return;
      }
      members = List.copyOf(newMembers);
      Map<String, Peer> before = new HashMap<>(peers);
      peers.clear();
      for (Member member : members) {
        Peer existing = before.remove(member.name());
        if (member.name().equals(self)) {
          continue;
        }
        if (existing != null && existing.address().equals(member.address())) {
          peers.put(member.name(), existing);
        } else {
          if (existing != null) {
            obsolete.add(existing.client());
          }
          peers.put(member.name(), new Peer(member.address(), newClient(member)));
        }
      }
      before.values().forEach(peer -> obsolete.add(peer.client()));
    }
    obsolete.forEach(PeerClient::close);
  }

  private PeerClient newClient(Member member) {
    return gate.map(
            each -> new PeerClient(member.address(), security, each.forCallsTo(member.name())))
        .orElseGet(() -> new PeerClient(member.address(), security));
  }

  public String self() {
    return self;
  }

  public PeerSecurity security() {
    return security;
  }

  // An IPv6 address may be written with or without brackets.
  private synchronized Set<String> namesAt(String endpoint) {
    return members.stream()
        .filter(member -> withoutBrackets(member.address()).equals(withoutBrackets(endpoint)))
        .map(Member::name)
        .collect(Collectors.toSet());
  }

  private static String withoutBrackets(String address) {
    return address.replace("[", "").replace("]", "");
  }

  /** Returns all members, including this node once it has joined. */
  public synchronized List<Member> members() {
    return members;
  }

  public synchronized boolean isMember(String name) {
    return members.stream().anyMatch(member -> member.name().equals(name));
  }

  public synchronized List<String> others() {
    return List.copyOf(peers.keySet());
  }

  public synchronized List<String> otherVoters() {
    return members.stream()
        .filter(member -> !member.isLearner() && !member.name().equals(self))
        .map(Member::name)
        .toList();
  }

  public synchronized Optional<PeerClient> client(String name) {
    return Optional.ofNullable(peers.get(name)).map(Peer::client);
  }

  public synchronized boolean isVoter() {
    return members.stream().anyMatch(member -> member.name().equals(self) && !member.isLearner());
  }

  public synchronized int majority() {
    return Quorum.of((int) members.stream().filter(member -> !member.isLearner()).count());
  }

  @Override
  public void close() {
    List<Peer> all;
    synchronized (this) {
      closed = true;
      all = List.copyOf(peers.values());
      peers.clear();
    }
    all.forEach(peer -> peer.client().close());
  }
}

package bindery.node.config;

import bindery.base.Member;
import bindery.model.HostPort;
import bindery.util.DaemonThreads;
import bindery.util.DnsLookup;
import bindery.util.NetworkErrors;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Resolves the members' host names in parallel. */
public final class MemberDnsCheck {
  // A node waits for findRemote when it starts, and a timeout there only omits a warning.
  private static final Duration STARTUP_TIMEOUT = Duration.ofSeconds(5);

  /** Holds a member's address, or else the error, which is empty after an interrupt. */
  private record Lookup(Member member, Optional<InetAddress> address, String error) {
    static Lookup failed(Member member, String error) {
      return new Lookup(member, Optional.empty(), error);
    }
  }

  private MemberDnsCheck() {}

  /** Returns one warning for each host that cannot be resolved within {@link DnsLookup#TIMEOUT}. */
  public static List<String> findUnresolved(List<Member> members) {
    return lookUp(members, DnsLookup.TIMEOUT).stream()
        .filter(lookup -> !lookup.error().isEmpty())
        .map(
            lookup ->
                "members: %s=%s: %s (the lookup is repeated on each connection attempt)"
                    .formatted(lookup.member().name(), lookup.member().address(), lookup.error()))
        .toList();
  }

  /** Returns the members whose host resolves to an address other than loopback within 5 s. */
  static List<Member> findRemote(List<Member> members) {
    return lookUp(members, STARTUP_TIMEOUT).stream()
        .filter(lookup -> lookup.address().filter(found -> !found.isLoopbackAddress()).isPresent())
        .map(Lookup::member)
        .toList();
  }

  private static List<Lookup> lookUp(List<Member> members, Duration timeout) {
    ExecutorService lookups = Executors.newCachedThreadPool(new DaemonThreads("member-lookup"));
    Map<Member, CompletableFuture<Lookup>> results = new LinkedHashMap<>();
    for (Member member : members) {
      results.put(member, CompletableFuture.supplyAsync(() -> resolve(member), lookups));
    }
    lookups.shutdown();
    long deadlineNanos = System.nanoTime() + timeout.toNanos();
    return results.entrySet().stream()
        .map(
            each ->
                await(each.getKey(), each.getValue(), deadlineNanos - System.nanoTime(), timeout))
        .toList();
  }

  private static Lookup resolve(Member member) {
    String host = HostPort.parse(member.address()).host();
    try {
      return new Lookup(member, Optional.of(InetAddress.getByName(host)), "");
    } catch (UnknownHostException e) {
      return Lookup.failed(member, "cannot resolve host " + host);
    }
  }

  private static Lookup await(
      Member member, CompletableFuture<Lookup> result, long nanos, Duration timeout) {
    try {
      return result.get(nanos, TimeUnit.NANOSECONDS);
    } catch (TimeoutException e) {
      return Lookup.failed(member, DnsLookup.describeTimeout(timeout));
    } catch (ExecutionException e) {
      return Lookup.failed(member, "the DNS lookup failed: " + NetworkErrors.describe(e));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Lookup.failed(member, "");
    }
  }
}

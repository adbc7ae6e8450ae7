package bindery.node.config;

import bindery.base.DaemonThreads;
import bindery.base.NetworkErrors;
import bindery.model.HostPort;
import bindery.model.Member;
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

/** Resolves the members' host names in parallel. Each method blocks for at most 5 s. */
public final class MemberDnsCheck {
  private static final Duration LOOKUP_TIMEOUT = Duration.ofSeconds(5);

  /** Holds a member's address, or else the error, which is empty after an interrupt. */
  private record Lookup(Member member, Optional<InetAddress> address, String error) {
    static Lookup failed(Member member, String error) {
      return new Lookup(member, Optional.empty(), error);
    }
  }

  private MemberDnsCheck() {}

  /** Returns one warning for each host that cannot be resolved. */
  public static List<String> findUnresolved(List<Member> members) {
    return lookUp(members).stream()
        .filter(lookup -> !lookup.error().isEmpty())
        .map(
            lookup ->
                "members: %s=%s: %s (the lookup is repeated on each connection attempt)"
                    .formatted(lookup.member().name(), lookup.member().address(), lookup.error()))
        .toList();
  }

  /** Returns the members whose host resolves to an address other than loopback. */
  static List<Member> findRemote(List<Member> members) {
    return lookUp(members).stream()
        .filter(lookup -> lookup.address().filter(found -> !found.isLoopbackAddress()).isPresent())
        .map(Lookup::member)
        .toList();
  }

  private static List<Lookup> lookUp(List<Member> members) {
    ExecutorService lookups = Executors.newCachedThreadPool(new DaemonThreads("member-lookup"));
    Map<Member, CompletableFuture<Lookup>> results = new LinkedHashMap<>();
    for (Member member : members) {
      results.put(member, CompletableFuture.supplyAsync(() -> resolve(member), lookups));
    }
    lookups.shutdown();
    long deadlineNanos = System.nanoTime() + LOOKUP_TIMEOUT.toNanos();
    return results.entrySet().stream()
        .map(each -> await(each.getKey(), each.getValue(), deadlineNanos - System.nanoTime()))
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

  private static Lookup await(Member member, CompletableFuture<Lookup> result, long nanos) {
    try {
      return result.get(nanos, TimeUnit.NANOSECONDS);
    } catch (TimeoutException e) {
      return Lookup.failed(
          member, "the DNS lookup timed out after " + LOOKUP_TIMEOUT.toSeconds() + " s");
    } catch (ExecutionException e) {
      return Lookup.failed(member, "the DNS lookup failed: " + NetworkErrors.describe(e));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Lookup.failed(member, "");
    }
  }
}

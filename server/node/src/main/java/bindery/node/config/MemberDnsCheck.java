package bindery.node.config;

import bindery.base.DaemonThreads;
import bindery.model.HostPort;
import bindery.model.Member;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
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

/** Resolves the members' host names to warn about those that are unknown. */
public final class MemberDnsCheck {
  private static final Duration LOOKUP_TIMEOUT = Duration.ofSeconds(5);

  private MemberDnsCheck() {}

  /** Resolves all hosts in parallel and returns one warning per failure. Blocks for at most 5 s. */
  public static List<String> findUnresolved(List<Member> members) {
    ExecutorService lookups =
        Executors.newFixedThreadPool(members.size(), new DaemonThreads("member-lookup"));
    Map<Member, CompletableFuture<Optional<String>>> results = new LinkedHashMap<>();
    for (Member member : members) {
      results.put(member, CompletableFuture.supplyAsync(() -> resolve(member), lookups));
    }
    lookups.shutdown();
    long deadlineNanos = System.nanoTime() + LOOKUP_TIMEOUT.toNanos();
    List<String> warnings = new ArrayList<>();
    results.forEach(
        (member, result) ->
            await(result, deadlineNanos - System.nanoTime())
                .ifPresent(
                    text ->
                        warnings.add(
                            "members: %s=%s: %s (the lookup is repeated on each connection attempt)"
                                .formatted(member.name(), member.address(), text))));
    return warnings;
  }

  private static Optional<String> resolve(Member member) {
    String host = HostPort.parse(member.address()).host();
    try {
      InetAddress.getByName(host);
      return Optional.empty();
    } catch (UnknownHostException e) {
      return Optional.of("cannot resolve host " + host);
    }
  }

  private static Optional<String> await(CompletableFuture<Optional<String>> result, long nanos) {
    try {
      return result.get(nanos, TimeUnit.NANOSECONDS);
    } catch (TimeoutException e) {
      return Optional.of("the DNS lookup timed out after " + LOOKUP_TIMEOUT.toSeconds() + " s");
    } catch (ExecutionException e) {
      return Optional.of("the DNS lookup failed: " + e.getCause());
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    }
  }
}

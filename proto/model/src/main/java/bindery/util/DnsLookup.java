package bindery.util;

import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;

/**
 * Resolves host names within a time limit, and describes the failures. A client resolves a name
 * before it starts its connect timeout, because a slow lookup says nothing about the server.
 * Thread-safe.
 */
public final class DnsLookup {
  /**
   * By default, the C library waits 5 s for a resolver that is down before it asks the next one. It
   * waits again for each search domain. This limit allows three such waits.
   */
  public static final Duration TIMEOUT = Duration.ofSeconds(20);

  private static final String ADVICE = " (check the name, and the resolvers in /etc/resolv.conf)";
  private static final Pattern ADDRESS = Pattern.compile("[0-9.]+|.*:.*");

  // A lookup cannot be cancelled. Callers share it, so that retries do not accumulate threads.
  private static final ConcurrentMap<String, FutureTask<List<InetAddress>>> RUNNING =
      new ConcurrentHashMap<>();

  private DnsLookup() {}

  /** Returns whether the host is an IP address, which needs no lookup. */
  public static boolean isAddress(String host) {
    return ADDRESS.matcher(host).matches();
  }

  /**
   * Returns the addresses of a host name or an IP address. Blocks for at most {@link #TIMEOUT}.
   *
   * @throws UnknownHostException if the lookup fails or times out; its message is for an operator
   * @throws InterruptedIOException if the thread is interrupted; it keeps its interrupt status
   */
  public static List<InetAddress> resolve(String host)
      throws UnknownHostException, InterruptedIOException {
    if (!isAddress(host)) {
      return resolve(host, TIMEOUT, () -> List.of(InetAddress.getAllByName(host)));
    }
    try {
      return List.of(InetAddress.getAllByName(host));
    } catch (UnknownHostException e) {
      throw failure(describeFailure(host, e), e);
    }
  }

  static List<InetAddress> resolve(
      String host, Duration timeout, Callable<List<InetAddress>> resolver)
      throws UnknownHostException, InterruptedIOException {
    try {
      return start(host, resolver).get(timeout.toNanos(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException e) {
      throw failure(describeTimeout(timeout), e);
    } catch (ExecutionException e) {
      throw failure(describeFailure(host, e), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the DNS lookup was interrupted");
    }
  }

  private static FutureTask<List<InetAddress>> start(
      String host, Callable<List<InetAddress>> resolver) {
    return RUNNING.computeIfAbsent(
        host,
        unused -> {
          FutureTask<List<InetAddress>> lookup =
              new FutureTask<>(
                  () -> {
                    try {
                      return resolver.call();
                    } finally {
                      RUNNING.remove(host);
                    }
                  });
          new DaemonThreads("dns-lookup").newThread(lookup).start();
          return lookup;
        });
  }

  private static UnknownHostException failure(String message, Exception cause) {
    UnknownHostException failure = new UnknownHostException(message);
    failure.initCause(cause);
    return failure;
  }

  /** Describes a lookup that has not finished within this time. */
  public static String describeTimeout(Duration timeout) {
    return "no answer to the DNS lookup within " + DurationText.ofTimeout(timeout) + ADVICE;
  }

  /** Describes the JDK's failure to resolve a host. The caller names the host. */
  public static String describeFailure(String host, Throwable failure) {
    if (host.indexOf('%') >= 0) {
      return "the network interface does not exist, or has no address of that scope";
    }
    // The JDK's message is "HOST: REASON", or only "HOST" for a failure from its cache.
    String message = NetworkErrors.describe(failure);
    String reason = message.startsWith(host) ? message.substring(host.length()) : ": " + message;
    return "the DNS lookup failed" + reason + ADVICE;
  }
}

package bindery.routes;

import bindery.client.ClientOptions;
import bindery.client.ExchangeObserver;
import bindery.client.PipelinePolicy;
import bindery.client.QueryFailedException;
import bindery.client.Requestor;
import bindery.client.RetryOptions;
import bindery.model.HostPort;
import bindery.util.DaemonThreads;
import bindery.wire.LeaseQuery;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Selects the servers for each round of bulk queries. While a fallback server such as Kea answers,
 * rounds skip the servers that are listed before it, because each dead one would cost a timeout. A
 * background thread queries those servers instead, and its first answer ends the skipping.
 *
 * <p>One thread uses it, between rounds; any thread may close it.
 */
final class ServerSelector implements AutoCloseable {
  // The caller schedules retries.
  private static final RetryOptions NO_RETRY =
      new RetryOptions(1, Duration.ofMillis(1), Duration.ofMillis(1));

  private final List<HostPort> servers;
  private final ClientOptions options;
  private final PipelinePolicy pipelinePolicy;
  private final Requestor all;

  @GuardedBy("this") private @Nullable Split split;

  @GuardedBy("this") private boolean isClosed;

  /**
   * Creates a selector that skips no server yet.
   *
   * @param servers in order of preference
   * @param pipelinePolicy sees the replies of the rounds, but not those of the background checks
   */
  ServerSelector(List<HostPort> servers, ClientOptions options, PipelinePolicy pipelinePolicy) {
    this.servers = servers;
    this.options = options.withOutstandingMax(1);
    this.pipelinePolicy = pipelinePolicy;
    all = new Requestor(servers, this.options, NO_RETRY, ExchangeObserver.NONE, pipelinePolicy);
  }

  /** Returns the requestor for the next round. */
  synchronized Requestor requestor() {
    if (split != null && split.hasSkippedServerAnswered) {
      useAllServers();
    }
    return split == null ? all : split.remaining;
  }

  synchronized boolean isSkipping() {
    return split != null;
  }

  /**
   * Makes later rounds start at the first listed of these servers, and skip those before it.
   *
   * @param answering the servers that answered in the last round
   * @return whether more servers are skipped than before
   */
  synchronized boolean skipServersBefore(Set<HostPort> answering) {
    all.preferFirstServer();
    int first = answering.stream().mapToInt(servers::indexOf).min().orElse(0);
    if (isClosed || first <= (split == null ? 0 : split.skippedCount)) {
      if (split != null) {
        split.remaining.preferFirstServer();
      }
      return false;
    }
    useAllServers();
    split = new Split(first);
    return true;
  }

  /** Sends these queries to the skipped servers in the background, unless a check still runs. */
  synchronized void checkSkippedServers(List<LeaseQuery> queries) {
    Split current = split;
    if (current != null && !current.isChecking && !current.hasSkippedServerAnswered) {
      current.isChecking = true;
      new DaemonThreads("server-check").newThread(() -> current.check(queries)).start();
    }
  }

  synchronized void useAllServers() {
    if (split != null) {
      split.skipped.close();
      split.remaining.close();
      split = null;
    }
  }

  @Override
  public synchronized void close() {
    isClosed = true;
    all.close();
    useAllServers();
  }

  /** Divides the list of servers into the skipped ones and the remaining ones. */
  private final class Split {
    private final int skippedCount;
    private final Requestor skipped;
    private final Requestor remaining;
    private volatile boolean isChecking;
    private volatile boolean hasSkippedServerAnswered;

    Split(int skippedCount) {
      this.skippedCount = skippedCount;
      skipped =
          new Requestor(servers.subList(0, skippedCount), options, NO_RETRY, ExchangeObserver.NONE);
      remaining =
          new Requestor(
              servers.subList(skippedCount, servers.size()),
              options,
              NO_RETRY,
              ExchangeObserver.NONE,
              pipelinePolicy);
    }

    void check(List<LeaseQuery> queries) {
      try {
        for (LeaseQuery query : queries) {
          if (isAnswered(query)) {
            hasSkippedServerAnswered = true;
            return;
          }
        }
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      } finally {
        skipped.hangUp();
        isChecking = false;
      }
    }

    private boolean isAnswered(LeaseQuery query) throws InterruptedException {
      try {
        skipped.fetch(List.of(query).iterator(), (answered, baseTime, data) -> {});
        return true;
      } catch (QueryFailedException e) {
        return false;
      }
    }
  }
}

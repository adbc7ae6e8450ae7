package bindery.raft.task;

import bindery.log.v1.Command;
import bindery.log.v1.Identity;
import bindery.log.v1.SetCluster;
import bindery.log.v1.Settings;
import bindery.raft.propose.ProposalDispatcher;
import bindery.store.BindingStore;
import bindery.store.StoreView;
import com.google.protobuf.ByteString;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Proposes a new cluster's identity, level and initial settings if the store has none yet. The
 * store accepts only the first such proposal. The DUID is of type 4 (RFC 6355), so it is tied to no
 * hardware. Not thread-safe.
 *
 * <p>The level is the highest that this node supports, whatever the other members report. A member
 * that does not support it stops with an error when it applies the entry.
 */
public final class ClusterBootstrap {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterBootstrap.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final int DUID_UUID = 4;
  private static final int RANDOM_BYTES = 16;

  private final BindingStore store;
  private final ProposalDispatcher proposer;
  private final String cluster;
  private final Settings initialSettings;
  private boolean isBootstrapped;
  private volatile long nextAttemptNanos = System.nanoTime();

  public ClusterBootstrap(
      BindingStore store, ProposalDispatcher proposer, String cluster, Settings initialSettings) {
    this.store = store;
    this.proposer = proposer;
    this.cluster = cluster;
    this.initialSettings = initialSettings;
  }

  /**
   * Proposes an identity if the cluster has none. Call only on a leader that has applied all
   * entries.
   */
  public void proposeIfNeeded() {
    if (isBootstrapped || System.nanoTime() - nextAttemptNanos < 0) {
      return;
    }
    try (StoreView view = store.view()) {
      if (view.clusterDuid().isPresent()) {
        isBootstrapped = true;
        return;
      }
    }
    nextAttemptNanos = System.nanoTime() + TIMEOUT.toNanos();
    var unused =
        proposer
            .proposeInternal(command(), TIMEOUT)
            .whenComplete(
                (result, failure) -> {
                  if (failure != null) {
                    logFailure(String.valueOf(failure.getMessage()));
                    nextAttemptNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(1);
                  } else if (result.hasRefusal()) {
                    logFailure(result.getRefusal().getMessage());
                  } else {
                    LOG.info("event=cluster-founded bootstrapped the new cluster {}", cluster);
                  }
                });
  }

  private static void logFailure(String reason) {
    LOG.warn(
        "event=cluster-not-founded cannot bootstrap the cluster: {}; retrying; the new cluster"
            + " cannot serve until this succeeds; check that a majority of the members is running",
        reason);
  }

  private Command command() {
    SecureRandom random = new SecureRandom();
    byte[] duid = new byte[2 + RANDOM_BYTES];
    random.nextBytes(duid);
    duid[0] = 0;
    duid[1] = DUID_UUID;
    byte[] incarnation = new byte[RANDOM_BYTES];
    random.nextBytes(incarnation);
    int level = store.levelSupported();
    return Command.newBuilder()
        .setLevel(level)
        .setSetCluster(
            SetCluster.newBuilder()
                .setLevel(level)
                .setIdentity(
                    Identity.newBuilder()
                        .setCluster(cluster)
                        .setDuid(ByteString.copyFrom(duid))
                        .setIncarnation(ByteString.copyFrom(incarnation)))
                .setSettings(initialSettings))
        .build();
  }
}

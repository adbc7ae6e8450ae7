package bindery.deploy.fault;

import bindery.deploy.judge.ConsistencyChecker;
import bindery.deploy.testbed.network.SimulatedNetwork;
import bindery.deploy.testbed.router.SocketRequestor;
import bindery.v1.Batch;
import java.io.IOException;
import java.net.InetSocketAddress;

/**
 * Feeds increasing versions of one client's binding, and queries which version a node returns. Not
 * thread-safe.
 */
final class SingleBindingProbe {
  private static final int FEEDER = 1;
  private static final int GROUP = 0;
  private static final int CLIENT = 0;
  private static final int ATTEMPTS_MAX = 5;
  private static final int TIMEOUT_MILLIS = 60_000;

  private final String source;
  private long version;
  private long sequence;

  /** Creates a probe that feeds as this source, on the link of the first feeder. */
  SingleBindingProbe(String source) {
    this.source = source;
  }

  /** Returns the last version that was fed. */
  long version() {
    return version;
  }

  /** Feeds the next version to a host's node, and waits for the acknowledgement. */
  void feedNextVersion(int host) throws IOException, InterruptedException {
    version++;
    if (ConsistencyChecker.isEnded(version)) {
      version++;
    }
    Batch batch =
        Batch.newBuilder()
            .setFirstSequence(++sequence)
            .addItems(GroupEncoding.item(FEEDER, GROUP, CLIENT, version))
            .build();
    // The leader may have changed, so resend the batch unless it was applied.
    for (int attempt = 1; ; attempt++) {
      try (BlockingFeedSession feed =
          new BlockingFeedSession(SimulatedNetwork.address(host), FaultCluster.API_PORT)) {
        if (feed.open(source, "f1", 1).getLastSequence() < sequence) {
          feed.send(batch);
          var unused = feed.awaitAck();
        }
        return;
      } catch (IOException e) {
        if (attempt == ATTEMPTS_MAX) {
          throw e;
        }
      }
    }
  }

  /**
   * Returns the newest version that a host's node answers, or the negated status code of its
   * refusal. Each version has its own address and line, so the answer can have older ones too.
   */
  static long queryVersion(int host) throws IOException {
    byte[] query =
        SocketRequestor.byClient(GroupEncoding.duid(FEEDER, GROUP, CLIENT), new byte[16], true);
    InetSocketAddress node =
        new InetSocketAddress(SimulatedNetwork.address(host), FaultCluster.QUERY_PORT);
    SocketRequestor.Answer answer =
        SocketRequestor.send(node, query, TIMEOUT_MILLIS, TIMEOUT_MILLIS);
    return answer.status() != 0
        ? -answer.status()
        : answer.clientData().stream().mapToLong(GroupEncoding::version).max().orElseThrow();
  }
}

package bindery.deploy.fault;

import bindery.deploy.judge.ConsistencyChecker;
import bindery.deploy.testbed.network.SimulatedNetwork;
import bindery.deploy.testbed.process.FaultRunReport;
import bindery.v1.Ack;
import bindery.v1.Batch;
import bindery.v1.ItemResult;
import bindery.v1.Opened;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.util.Random;
import java.util.SortedMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Feeds new versions of its client groups, one batch at a time, through any available node until
 * stopped. A batch is one log entry, so after a lost connection the cluster's sequence must show
 * all of it or none.
 */
final class VersionedGroupFeeder implements Runnable {
  private static final long PAUSE_MILLIS = 5;
  private static final long RETRY_MILLIS = 100;

  private final int feeder;
  private final ConsistencyChecker checker;
  private final FaultRunReport report;
  private final Random random;
  private @Nullable BlockingFeedSession call;
  private int host;
  private long epoch = 1;
  private long sequence; // of the last item known to be applied in this epoch
  private volatile boolean isStopping;
  private volatile boolean isRestartRequested;

  VersionedGroupFeeder(int feeder, ConsistencyChecker checker, FaultRunReport report, long seed) {
    this.feeder = feeder;
    this.checker = checker;
    this.report = report;
    random = new Random(seed);
    host = 1 + random.nextInt(FaultCluster.HOSTS);
  }

  /** Stops after the current batch is delivered. */
  void stop() {
    isStopping = true;
  }

  /** Abandons the batch in flight and starts a new epoch, like a feeder that was killed. */
  void restart() {
    isRestartRequested = true;
  }

  @Override
  public void run() {
    try {
      while (!isStopping) {
        step();
        TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
      }
    } catch (InterruptedException e) {
      report.violation("feeder " + feeder + " could not deliver its last batch");
    } finally {
      disconnect();
    }
  }

  private void step() throws InterruptedException {
    SortedMap<Integer, Long> versions = checker.nextBatch(feeder, random);
    Batch.Builder batch = Batch.newBuilder().setFirstSequence(sequence + 1);
    versions.forEach(
        (group, version) -> {
          for (int client = 0; client < ConsistencyChecker.CLIENTS; client++) {
            batch.addItems(GroupEncoding.item(feeder, group, client, version));
          }
        });
    if (deliver(batch.build())) {
      checker.acknowledged(feeder, versions);
      report.increment("batches_acknowledged");
    }
  }

  // Returns true once the batch is applied, or false if a restart abandoned it.
  private boolean deliver(Batch batch) throws InterruptedException {
    long through = sequence + batch.getItemsCount();
    while (true) {
      try {
        BlockingFeedSession open = call;
        if (open == null) {
          open = new BlockingFeedSession(SimulatedNetwork.address(host), FaultCluster.API_PORT);
          call = open;
          Opened opened = open.open("harness", "f" + feeder, epoch);
          long last = opened.getLastSequence();
          if (last == through) {
            report.increment("batches_found_held");
            sequence = through;
            return true;
          }
          if (last != sequence) {
            report.violation(
                "feeder %d: the cluster is at sequence %d (expected %d or %d): a batch was lost or partly applied"
                    .formatted(feeder, last, sequence, through));
            sequence = last;
          }
        }
        open.send(batch);
        if (isRestartRequested) {
          isRestartRequested = false;
          disconnect();
          epoch++;
          sequence = 0;
          return false;
        }
        checkAck(open.awaitAck(), through);
        sequence = through;
        return true;
      } catch (IOException | StatusRuntimeException | IllegalStateException e) {
        report.increment("feed_calls_lost");
        disconnect();
        host = host % FaultCluster.HOSTS + 1;
        TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
      }
    }
  }

  private void checkAck(Ack ack, long through) {
    if (ack.getThroughSequence() != through) {
      report.violation(
          "feeder %d: acknowledged through %d (expected %d)"
              .formatted(feeder, ack.getThroughSequence(), through));
    }
    for (ItemResult result : ack.getResultsList()) {
      if (result.getOutcome() == ItemResult.Outcome.REJECTED) {
        report.violation("feeder " + feeder + ": rejected: " + result);
      }
    }
  }

  private void disconnect() {
    if (call != null) {
      call.close();
      call = null;
    }
  }
}

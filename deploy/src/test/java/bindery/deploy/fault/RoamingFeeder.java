package bindery.deploy.fault;

import bindery.deploy.testbed.network.SimulatedNetwork;
import bindery.deploy.testbed.process.FaultRunReport;
import bindery.model.Ipv6Address;
import bindery.v1.Batch;
import bindery.v1.EndReason;
import bindery.v1.Exchange;
import bindery.v1.Item;
import bindery.v1.LeaseKind;
import bindery.v1.LeaseUpdate;
import bindery.v1.RelayHop;
import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/**
 * Moves prefixes at random between clients, links, relays and lines, and releases some, until it is
 * stopped. It uses links and IDs that no {@link VersionedGroupFeeder} uses, and never repeats a
 * lost batch.
 */
final class RoamingFeeder implements Runnable {
  /** The numbers of its links and relays, as {@link GroupEncoding} takes them. */
  static final int FIRST_PLACE = FaultWorkload.FEEDERS + 1;

  static final int LAST_PLACE = FIRST_PLACE + 1;

  // So many that a missed change usually stays wrong until the next comparison.
  private static final int PREFIXES = 1_000;
  private static final int CLIENTS = 300;
  private static final int BATCH_ITEMS = 3;
  private static final int INFINITE = 0xffffffff;
  private static final long FIRST_CLTT = 1_700_000_000L;
  private static final long PAUSE_MILLIS = 50;

  private final FaultRunReport report;
  private final Random random;
  private final int[] holders = new int[PREFIXES];
  private long cltt = FIRST_CLTT;
  private volatile boolean isStopping;

  RoamingFeeder(FaultRunReport report, long seed) {
    this.report = report;
    random = new Random(seed);
  }

  static Ipv6Address prefix(int number) {
    return new Ipv6Address(0x3fffL << 48 | (long) number << 8, 0);
  }

  void stop() {
    isStopping = true;
  }

  @Override
  public void run() {
    try {
      for (int epoch = 1; !isStopping; epoch++) {
        feed(1 + random.nextInt(FaultCluster.HOSTS), epoch);
        TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void feed(int host, int epoch) throws InterruptedException {
    try (BlockingFeedSession call =
        new BlockingFeedSession(SimulatedNetwork.address(host), FaultCluster.API_PORT)) {
      var unused = call.open("roaming", "f", epoch);
      for (long sequence = 1; !isStopping; sequence += BATCH_ITEMS) {
        Batch.Builder batch = Batch.newBuilder().setFirstSequence(sequence);
        for (int i = 0; i < BATCH_ITEMS; i++) {
          batch.addItems(Item.newBuilder().setExchange(exchange()));
        }
        call.send(batch.build());
        var unused1 = call.awaitAck();
        report.increment("roaming_batches");
        TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
      }
    } catch (IOException | StatusRuntimeException | IllegalStateException e) {
      report.increment("feed_calls_lost");
    }
  }

  private Exchange.Builder exchange() {
    int prefix = random.nextInt(PREFIXES);
    boolean isRelease = random.nextInt(4) == 0;
    if (!isRelease && random.nextBoolean()) {
      holders[prefix] = random.nextInt(CLIENTS);
    }
    LeaseUpdate.Builder lease =
        LeaseUpdate.newBuilder()
            .setKind(LeaseKind.PREFIX)
            .setAddress(ByteString.copyFrom(prefix(prefix).toArray()))
            .setPrefixLength(56);
    if (isRelease) {
      lease.setOperation(LeaseUpdate.Operation.END).setEndReason(EndReason.RELEASED);
    } else {
      lease.setOperation(LeaseUpdate.Operation.PUT).setPreferred(INFINITE).setValid(INFINITE);
    }
    return Exchange.newBuilder()
        .setClient(ByteString.copyFrom(GroupEncoding.duid(FIRST_PLACE, 0, holders[prefix])))
        .setCltt(++cltt)
        .addRelays(relay())
        .addLeases(lease);
  }

  private RelayHop.Builder relay() {
    byte[] remote = GroupEncoding.remoteId(place(), 0);
    byte[] relay = GroupEncoding.relayId(place());
    ByteBuffer options = ByteBuffer.allocate(8 + remote.length + relay.length);
    options.putShort((short) 37).putShort((short) remote.length).put(remote);
    options.putShort((short) 53).putShort((short) relay.length).put(relay);
    return RelayHop.newBuilder()
        .setLinkAddress(ByteString.copyFrom(GroupEncoding.linkAddress(place())))
        .setPeerAddress(ByteString.copyFrom(Ipv6Address.parse("fe80::1").toArray()))
        .setOptions(ByteString.copyFrom(options.array()));
  }

  private int place() {
    return random.nextBoolean() ? FIRST_PLACE : LAST_PLACE;
  }
}

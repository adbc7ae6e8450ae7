package bindery.leasequery.tcp;

import static bindery.leasequery.RawRequestor.query;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.base.LocalUsers;
import bindery.leasequery.admission.AdmissionControl;
import bindery.leasequery.admission.LeasequeryLimits;
import bindery.leasequery.admission.WaitLimits;
import bindery.leasequery.answer.ScanExecutor;
import bindery.leasequery.answer.ServerContext;
import bindery.leasequery.stats.LeasequeryStats;
import bindery.leasequery.stats.QueryOutcome;
import bindery.leasequery.stats.RequestorAddress;
import bindery.leasequery.stats.Transport;
import bindery.query.AnswerFactory;
import bindery.query.QueryStoreFixture;
import bindery.query.ReadGate;
import bindery.query.ReadMode;
import bindery.query.SharedBarrier;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the connection handler on an embedded channel whose writability the test controls. */
final class ConnectionHandlerTest {
  private static final String QUERY = query(7, 4, "20010db8000a00000000000000000000", "");
  private static final int WRITABILITY = 1;

  private final LeasequeryStats stats = new LeasequeryStats();
  private final ScanExecutor scanExecutor =
      new ScanExecutor(1, 10, LeasequeryLimits.PAGE_BYTES_MIN);
  private QueryStoreFixture store;
  private ServerContext serverContext;

  @BeforeEach
  void open(@TempDir Path directory) {
    store = QueryStoreFixture.open(directory).link("a", List.of("2001:db8:a::/64"), List.of());
    ReadGate gate =
        new ReadGate(
            store::barrier,
            ReadMode.LINEARIZABLE,
            store::view,
            scanExecutor::execute,
            System::nanoTime,
            () -> 0);
    AnswerFactory answers =
        new AnswerFactory(
            gate,
            store::view,
            scanExecutor::execute,
            System::nanoTime,
            Duration.ofSeconds(5),
            Set.of(),
            failure -> {});
    assertThat(answers.loadServerId()).isPresent();
    Duration hour = Duration.ofHours(1);
    LeasequeryLimits limits =
        new LeasequeryLimits(
            10, 10, 1, 16, 0, 1 << 20, 1, Duration.ofMillis(300), hour, hour, WaitLimits.NONE);
    serverContext =
        new ServerContext(
            limits,
            answers,
            store::cacheOnlyView,
            scanExecutor,
            stats,
            new AdmissionControl(List.of(), limits, stats, System::nanoTime),
            System::nanoTime,
            LocalUsers.ALL);
  }

  @AfterEach
  void close() {
    scanExecutor.close();
    store.close();
  }

  private EmbeddedChannel connection() {
    InetSocketAddress requestor = new InetSocketAddress(InetAddress.getLoopbackAddress(), 1_024);
    EmbeddedChannel channel = new EmbeddedChannel();
    FrameDecoder frames = new FrameDecoder();
    channel
        .pipeline()
        .addLast(
            frames,
            new ConnectionHandler(
                RequestorAddress.direct(requestor),
                serverContext.admission().rule(requestor.getAddress()).orElseThrow(),
                serverContext,
                Optional.empty(),
                channel,
                frames,
                SharedBarrier::new,
                new ConnectionAcceptor.TlsMode(Optional.empty(), false)));
    channel.pipeline().fireChannelActive();
    return channel;
  }

  private static void receive(EmbeddedChannel channel, String hex) {
    channel.writeInbound(Unpooled.wrappedBuffer(HexFormat.of().parseHex(hex)));
  }

  private static void setWritable(EmbeddedChannel channel, boolean isWritable) {
    channel.unsafe().outboundBuffer().setUserDefinedWritability(WRITABILITY, isWritable);
    channel.runPendingTasks();
  }

  // S-06: the frame timeout does not run while the server has paused reading.
  @Test
  void frame_whileReadingIsPaused_doesNotTimeOut() {
    EmbeddedChannel paused = connection();
    receive(paused, QUERY.substring(0, 20));
    setWritable(paused, false);
    receive(paused, QUERY.substring(20, 22)); // a read that was already requested
    // This connection starts later and still times out.
    EmbeddedChannel reference = connection();
    receive(reference, QUERY.substring(0, 20));
    await()
        .until(
            () -> {
              paused.runScheduledPendingTasks();
              reference.runScheduledPendingTasks();
              return stats.stalled.get() > 0;
            });
    paused.runScheduledPendingTasks();

    assertThat(stats.stalled.get()).isEqualTo(1);
    setWritable(paused, true);
    receive(paused, QUERY.substring(22));
    await()
        .until(
            () -> {
              paused.runPendingTasks();
              return stats.queries(Transport.TCP, 4, QueryOutcome.TERMINATED).get()
                      + stats.queries(Transport.TCP, 4, QueryOutcome.EMPTY).get()
                  == 1;
            });
    ByteBuf reply = paused.readOutbound();
    assertThat(reply.readableBytes()).isPositive();
    reply.release();
    reference.finishAndReleaseAll();
    paused.finishAndReleaseAll();
  }
}

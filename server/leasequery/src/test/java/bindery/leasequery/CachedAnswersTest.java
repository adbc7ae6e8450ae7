package bindery.leasequery;

import static bindery.query.QueryStoreFixture.address;
import static bindery.query.QueryStoreFixture.client;
import static bindery.query.QueryStoreFixture.exchange;
import static bindery.query.QueryStoreFixture.hex;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import bindery.leasequery.RawRequestor.Message;
import bindery.query.CachedAnswers;
import bindery.query.QueryStoreFixture;
import bindery.store.StoreView;
import bindery.store.model.StoreException;
import bindery.tls.CapturedLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that event loops answer small queries from memory, and never wait for the disk. */
@Tag("slow")
final class CachedAnswersTest {
  private static final String ANY = "00000000000000000000000000000000";
  private static final int CLIENTS = 40;
  private static final String SHARED_REMOTE = "00000009ffff";

  @AutoClose private final CapturedLog log = new CapturedLog(CachedAnswers.class);
  private final QueryStoreFixture store;
  private final LeasequeryFixture fixture;
  private final Queue<String> diskReaders = new ConcurrentLinkedQueue<>();
  private final AtomicReference<StoreView> lastView = new AtomicReference<>();
  private volatile CompletableFuture<Boolean> disk = CompletableFuture.completedFuture(true);
  private volatile Runnable beforePinning = () -> {};
  private volatile Runnable afterPinning = () -> {};

  CachedAnswersTest(@TempDir Path directory) throws IOException {
    store = QueryStoreFixture.open(directory).link("a", List.of("2001:db8:a::/64"), List.of());
    for (int i = 1; i <= CLIENTS; i++) {
      feed(i, i);
    }
    // The rows are now only in the files. Unless these are compacted, RocksDB rewrites them in the
    // background, and a row that was cached must be read again.
    store.flush().restartCompacted(directory);
    fixture = new LeasequeryFixture(store);
    fixture.udp = RawUdpRequestor.options(false, 256, 64, 500);

    fixture.views =
        () -> {
          StoreView view = store.view();
          lastView.set(view);
          diskReaders.add(Thread.currentThread().getName());
          disk.join();
          return view;
        };
    fixture.cacheOnlyViews =
        () -> {
          beforePinning.run();
          StoreView view = store.cacheOnlyView();
          afterPinning.run();
          return view;
        };
    fixture.start();
    // The server loads its ID, and then the JIT warm-up reads the store and closes its view.
    await().until(() -> diskReaders.size() == 2);
    await()
        .until(
            () ->
                catchThrowable(Objects.requireNonNull(lastView.get())::level)
                    instanceof IllegalStateException);
    diskReaders.clear();
  }

  private void feed(int client, int line) {
    store.feed(
        exchange(client, "a")
            .setRelayed(true)
            .addRemoteIds(hex(remote(line)))
            .addRemoteIds(hex(SHARED_REMOTE))
            .addLeases(address("2001:db8:a::" + client, 3_600, 7_200)));
  }

  private static String remote(int client) {
    return "00000009%04x".formatted(client);
  }

  @AfterEach
  void close() {
    disk.complete(true);
    fixture.close();
    store.close();
    assertThat(diskReaders).allMatch(thread -> thread.startsWith("leasequery-scan-"));
    assertThat(fixture.storeFailures).isEmpty();
  }

  private static void assertHasClient(Message reply, int client) {
    assertThat(reply.clientOptions(1)).containsExactly(client(client).octets().hex());
  }

  private static String byRemoteId(int transactionId, String remote) {
    return RawRequestor.query(transactionId, 5, ANY, RawRequestor.option(37, remote));
  }

  private static String byAddress(int transactionId, int client) {
    return RawUdpRequestor.byAddress(
        transactionId, ANY, "20010db8000a0000000000000000%04d".formatted(client));
  }

  // RocksDB must report a block that is not cached, instead of an empty result.
  @Test
  void udp_rowIsOnDisk_isReadByAScanThreadAndThenFromTheCache() throws IOException {
    try (RawUdpRequestor requestor = RawUdpRequestor.connect(fixture)) {
      assertHasClient(requestor.send(byAddress(1, 7)).read(), 7);
      assertThat(diskReaders).hasSize(1);
      assertHasClient(requestor.send(RawUdpRequestor.byClient(2, ANY, 7)).read(), 7);
      assertThat(diskReaders).hasSize(2);

      assertHasClient(requestor.send(byAddress(3, 7)).read(), 7);
      assertHasClient(requestor.send(RawUdpRequestor.byClient(4, ANY, 7)).read(), 7);

      assertThat(diskReaders).hasSize(2);
    }
  }

  // An iterator that skipped the files would return only the row in the memtable.
  @Test
  void tcp_indexRowsInMemtableAndOnDisk_getsBoth() throws IOException {
    feed(CLIENTS + 1, 3);
    try (RawRequestor requestor = fixture.connect()) {
      // Caches all blocks but those of the remote-ID index.
      requestor.send(
          RawRequestor.query(1, 2, ANY, RawRequestor.option(1, client(3).octets().hex())));
      assertHasClient(requestor.readAnswer().get(0), 3);

      diskReaders.clear();

      for (int i = 2; i <= 3; i++) {
        List<Message> answer = requestor.send(byRemoteId(i, remote(3))).readAnswer();
        assertHasClient(answer.get(0), 3);
        assertHasClient(answer.get(1), CLIENTS + 1);
        assertThat(diskReaders).hasSize(1);
      }
    }
  }

  // The store then caches the metadata of a newer state, and the batch's own is only on the disk.
  @Test
  void tcp_updateAndFlushDuringTheBatch_isAnswered() throws IOException {
    afterPinning =
        () -> {
          feed(CLIENTS + 1, CLIENTS + 1);
          store.view().close();
          store.flush();
        };
    try (RawRequestor requestor = fixture.connect()) {
      assertHasClient(requestor.send(byRemoteId(1, remote(7))).readAnswer().get(0), 7);
    }
  }

  @Test
  void tcp_manyCachedRows_areLeftToAScanThread() throws IOException {
    try (RawRequestor requestor = fixture.connect()) {
      for (int i = 1; i <= 3; i++) {
        assertThat(requestor.send(byRemoteId(i, SHARED_REMOTE)).readAnswer()).hasSize(CLIENTS + 1);
        assertThat(diskReaders).hasSize(i);
      }
      assertThat(fixture.stats().bindingsSent).hasValue(3 * CLIENTS);
    }
  }

  @Test
  void udpAndTcp_cacheMiss_logsNothing() throws IOException {
    assertBothAreAnsweredByScanThreads();

    assertThat(log.lines()).isEmpty();
  }

  @Test
  void udpAndTcp_storeFailsOnTheEventLoop_areLeftToAScanThread() throws IOException {
    beforePinning =
        () -> {
          throw new StoreException("injected");
        };

    assertBothAreAnsweredByScanThreads();

    assertThat(log.lines()).isEmpty();
  }

  @Test
  void udpAndTcp_bugOnTheEventLoop_isLoggedAndLeftToAScanThread() throws IOException {
    beforePinning =
        () -> {
          throw new AssertionError("injected");
        };

    assertBothAreAnsweredByScanThreads();

    assertThat(log.lines())
        .isNotEmpty()
        .allMatch(line -> line.startsWith("ERROR event=answer_fault "));
  }

  private void assertBothAreAnsweredByScanThreads() throws IOException {
    try (RawUdpRequestor udp = RawUdpRequestor.connect(fixture);
        RawRequestor tcp = fixture.connect()) {
      assertHasClient(udp.send(byAddress(1, 7)).read(), 7);
      assertThat(tcp.send(byRemoteId(1, SHARED_REMOTE)).readAnswer()).hasSize(CLIENTS + 1);
    }
    assertThat(diskReaders).hasSize(2);
  }

  @Test
  void udpAndTcp_diskHangs_cachedQueriesAreStillAnswered() throws IOException {
    try (RawUdpRequestor udp = RawUdpRequestor.connect(fixture);
        RawRequestor tcp = fixture.connect()) {
      assertHasClient(udp.send(byAddress(1, 7)).read(), 7);
      assertHasClient(tcp.send(byRemoteId(1, remote(7))).readAnswer().get(0), 7);
      disk = new CompletableFuture<>();
      udp.send(RawUdpRequestor.byClient(2, ANY, 8));
      tcp.send(byRemoteId(2, SHARED_REMOTE));
      await().until(() -> diskReaders.size() == 4);

      assertHasClient(udp.send(byAddress(3, 7)).read(), 7);
      assertHasClient(tcp.send(byRemoteId(3, remote(7))).readAnswer().get(0), 7);

      disk.complete(true);
      assertHasClient(udp.read(), 8);
      assertThat(tcp.readAnswer()).hasSize(CLIENTS + 1);
    }
  }
}

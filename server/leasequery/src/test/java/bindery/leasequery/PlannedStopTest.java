package bindery.leasequery;

import static bindery.query.QueryStoreFixture.address;
import static bindery.query.QueryStoreFixture.exchange;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.TestThreads;
import bindery.leasequery.active.ActiveQueryOptions;
import bindery.query.QueryStoreFixture;
import bindery.store.ReadPoint;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how the leasequery server leaves a load balancer before a planned stop. */
final class PlannedStopTest {
  private static final String LINK = "20010db8000a00000000000000000000";
  private static final int QUERY_TERMINATED = 11;

  private final AtomicBoolean isAborted = new AtomicBoolean();
  private final CountDownLatch waiting = new CountDownLatch(1);
  private QueryStoreFixture store;
  private LeasequeryFixture fixture;

  @BeforeEach
  void setUp(@TempDir Path directory) {
    store =
        QueryStoreFixture.open(directory)
            .link("a", List.of("2001:db8:a::/64"), List.of())
            .feed(exchange(1, "a").addLeases(address("2001:db8:a::1", 3_600, 7_200)));
    fixture = new LeasequeryFixture(store);
    fixture.active = ActiveQueryOptions.of(ActiveQueryOptions.Offer.ANY, 10, false);
  }

  @AfterEach
  void close() {
    isAborted.set(true);
    fixture.close();
    store.close();
  }

  private CompletableFuture<Void> prepareStop(Optional<Duration> delay) {
    return CompletableFuture.runAsync(
        () ->
            fixture
                .server()
                .prepareStop(
                    delay,
                    () -> {
                      waiting.countDown();
                      return isAborted.get();
                    }),
        TestThreads.NEW_THREAD);
  }

  private boolean isPortClosed() throws IOException {
    try {
      fixture.connect().close();
      return false;
    } catch (ConnectException e) {
      return true;
    }
  }

  @Test
  void withoutDelayOrProxies_doesNotWait() throws Exception {
    fixture.start();

    prepareStop(Optional.empty()).get(60, TimeUnit.SECONDS);

    assertThat(waiting.getCount()).isOne();
  }

  @Test
  void withProxies_waitsByDefault() throws Exception {
    fixture.start().server().setProxies(List.of("192.0.2.1"));

    var unused = prepareStop(Optional.empty());

    assertThat(waiting.await(60, TimeUnit.SECONDS)).isTrue();
  }

  @Test
  void duringTheDelay_newQueriesAreAnswered_untilAFatalError() throws Exception {
    fixture.start();
    CompletableFuture<Void> stop = prepareStop(Optional.of(Duration.ofHours(1)));
    assertThat(waiting.await(60, TimeUnit.SECONDS)).isTrue();

    try (RawRequestor requestor = fixture.connect().send(RawRequestor.query(1, 4, LINK, ""))) {
      assertThat(requestor.readAnswer().get(0).has(45)).isTrue();
    }
    assertThat(stop).isNotDone();

    isAborted.set(true);
    stop.get(60, TimeUnit.SECONDS);
  }

  @Test
  void afterTheDelay_runningAndPipelinedQueriesFinish_andOtherConnectionsEnd() throws Exception {
    fixture.maxQueries = 1;
    fixture.start();
    String subscribe = RawRequestor.frame(22, 5, RawRequestor.option(1, RawRequestor.REQUESTOR));
    CompletableFuture<ReadPoint> barrier = new CompletableFuture<>();
    CompletableFuture<Void> stop;
    try (RawRequestor idle = fixture.connect();
        RawRequestor subscriber = fixture.connect().send(subscribe);
        RawRequestor busy = fixture.connect()) {
      assertThat(subscriber.read().status()).isZero();
      fixture.barrier = () -> barrier;
      busy.send(RawRequestor.query(1, 4, LINK, "") + RawRequestor.query(2, 4, LINK, ""));
      await().until(() -> fixture.stats().answers.size() == 1);

      stop = prepareStop(Optional.of(Duration.ofMillis(1)));

      assertThat(subscriber.readAll()).last().matches(last -> last.status() == QUERY_TERMINATED);
      assertThat(isPortClosed()).isTrue();
      assertThat(idle.readAll()).isEmpty();
      assertThat(stop).isNotDone();
      barrier.complete(store.barrier().toCompletableFuture().join());
      assertThat(busy.readAll()).hasSize(4).allMatch(message -> message.status() == 0);
    }
    stop.get(60, TimeUnit.SECONDS);
    await().until(() -> fixture.stats().connectionsOpen.get() == 0);
  }
}

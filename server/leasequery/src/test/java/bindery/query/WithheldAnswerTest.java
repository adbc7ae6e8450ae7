package bindery.query;

import static bindery.query.QueryStoreFixture.NOW;
import static bindery.query.QueryStoreFixture.address;
import static bindery.query.QueryStoreFixture.client;
import static bindery.query.QueryStoreFixture.exchange;
import static bindery.query.QueryStoreFixture.hex;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.Exchange;
import bindery.logging.LogRateLimitFilter;
import bindery.model.Bytes;
import bindery.model.DhcpTime;
import bindery.model.Duid;
import bindery.model.Ipv6Address;
import bindery.model.RemoteId;
import bindery.query.Answer.Result;
import bindery.store.ReadPoint;
import bindery.wire.LeaseQuery;
import bindery.wire.QueryKey;
import bindery.wire.StatusCode;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/**
 * Tests when an empty answer is sent or withheld, and that a query waits for the re-homing of its
 * link.
 */
final class WithheldAnswerTest {
  private static final Duid REQUESTOR = Duid.parse("0003000102005e10000a");
  private static final String RELAY = "0003000102005e1000aa";
  private static final String REMOTE = "00007ed97031";
  private static final LeaseQuery BY_LINK =
      LeaseQuery.byLink(1, REQUESTOR, Ipv6Address.parse("2001:db8:a::1"));

  private QueryStoreFixture store;

  @BeforeEach
  void open(@TempDir Path directory) {
    store = QueryStoreFixture.open(directory).link("a", List.of("2001:db8:a::/64"), List.of());
  }

  @AfterEach
  void close() {
    store.close();
  }

  private AnswerFactory answers(Duration timeout) {
    ReadGate gate =
        new ReadGate(
            store::barrier,
            ReadMode.LINEARIZABLE,
            store::view,
            Runnable::run,
            System::nanoTime,
            () -> 0L);
    AnswerFactory factory =
        new AnswerFactory(
            gate,
            store::view,
            Runnable::run,
            System::nanoTime,
            timeout,
            Set.of(),
            failure -> {
              throw new AssertionError(failure);
            });
    assertThat(factory.loadServerId()).isPresent();
    return factory;
  }

  private Result result(LeaseQuery query, long unixSeconds) {
    return result(answers(Duration.ofSeconds(5)), query, unixSeconds);
  }

  private static Result result(AnswerFactory answers, LeaseQuery query, long unixSeconds) {
    ReadPoint point = new ReadPoint(0, unixSeconds * 1_000, System.nanoTime());
    byte[] page = new byte[Answer.PAGE_BYTES_MIN];
    try (Answer answer = answers.start(query, QueryScope.ALL, point)) {
      while (!answer.hasEnded()) {
        answer.fill(page);
      }
      return answer.result();
    }
  }

  private static List<LeaseQuery> everyType() {
    return List.of(
        BY_LINK,
        LeaseQuery.of(2, REQUESTOR, new QueryKey.ByRelayId(Duid.parse(RELAY))),
        LeaseQuery.of(3, REQUESTOR, new QueryKey.ByRemoteId(new RemoteId(Bytes.parseHex(REMOTE)))),
        LeaseQuery.of(4, REQUESTOR, new QueryKey.ByClientId(client(1))),
        LeaseQuery.of(5, REQUESTOR, new QueryKey.ByAddress(Ipv6Address.parse("2001:db8:a::1"))));
  }

  private Exchange.Builder exchangeWithLifetime(int seconds) {
    return exchange(1, "a")
        .setRelayed(true)
        .addRelayIds(hex(RELAY))
        .addRemoteIds(hex(REMOTE))
        .addLeases(address("2001:db8:a::1", seconds, seconds));
  }

  @Test
  void leasesExpired_sourceSilent_emptyAnswerIsWithheld() {
    store.feed(exchangeWithLifetime(1_000)).heartbeat();
    store.runUntil(NOW + 1_500).tick();

    assertThat(everyType())
        .allSatisfy(
            query ->
                assertThat(result(query, NOW + 1_500))
                    .as("%s", query.key())
                    .isEqualTo(Result.TERMINATED));
  }

  @Test
  void leasesExpired_sourceAlive_answerIsEmpty() {
    store.feed(exchangeWithLifetime(1_000)).heartbeat();
    store.runUntil(NOW + 1_500).heartbeat();

    assertThat(result(BY_LINK, NOW + 1_500)).isEqualTo(Result.EMPTY);
  }

  // A node that serves reads without a quorum does not see renewals.
  @Test
  void leasesExpired_clusterTimeStalled_emptyAnswerIsWithheld() {
    store.feed(exchangeWithLifetime(1_000));

    assertThat(everyType())
        .allSatisfy(
            query ->
                assertThat(result(query, NOW + 1_500))
                    .as("%s", query.key())
                    .isEqualTo(Result.TERMINATED));
  }

  @Test
  void importedLeasesExpired_answerIsEmpty() {
    store.feed(exchangeWithLifetime(1_000));
    store.runUntil(NOW + 90_000).tick();

    assertThat(result(BY_LINK, NOW + 90_000)).isEqualTo(Result.EMPTY);
  }

  @Test
  void importedLeasesExpiredByAClockJump_emptyAnswerIsWithheld() {
    store.feed(exchangeWithLifetime(1_000));
    store.at(NOW + 90_000).tick();

    assertThat(result(BY_LINK, NOW + 90_000)).isEqualTo(Result.TERMINATED);
  }

  @Test
  void silentSource_withLiveLease_isAnswered() {
    store.feed(exchangeWithLifetime(100_000)).heartbeat();
    store.runUntil(NOW + 50_000).tick();

    assertThat(result(BY_LINK, NOW + 50_000)).isEqualTo(Result.ANSWERED);
  }

  /** Runs the query and asserts that only that reason's counter increases. */
  private static void assertWithheld(
      AnswerFactory answers, LeaseQuery query, long unixSeconds, WithheldReason reason) {
    Map<WithheldReason, Long> expected = counts(answers);
    expected.merge(reason, 1L, Long::sum);
    assertThat(result(answers, query, unixSeconds))
        .isEqualTo(
            reason.status().code().equals(StatusCode.QUERY_TERMINATED)
                ? Result.TERMINATED
                : Result.REFUSED);
    assertThat(counts(answers)).isEqualTo(expected);
  }

  private static Map<WithheldReason, Long> counts(AnswerFactory answers) {
    Map<WithheldReason, Long> counts = new EnumMap<>(WithheldReason.class);
    for (WithheldReason reason : WithheldReason.values()) {
      counts.put(reason, answers.withheld().count(reason));
    }
    return counts;
  }

  @Test
  void withheldAnswers_areCountedPerReason() {
    AnswerFactory answers = answers(Duration.ofMillis(1));
    assertWithheld(answers, BY_LINK, NOW, WithheldReason.NEVER_FED);
    store.beginSync("isc");
    assertWithheld(answers, BY_LINK, NOW, WithheldReason.FIRST_SYNC);
    store.feed(exchange(2, "a").addLeases(address("2001:db8:a::2", 1_000, 1_000))).heartbeat();
    assertWithheld(answers, everyType().get(1), NOW, WithheldReason.LATER_FIRST_SYNC);
    assertWithheld(answers, everyType().get(3), NOW, WithheldReason.LATER_FIRST_SYNC);
    store.endSyncIncomplete("isc");
    assertWithheld(answers, everyType().get(3), NOW, WithheldReason.PARTLY_FED);
    assertThat(result(answers, BY_LINK, NOW)).isEqualTo(Result.ANSWERED);
    // An empty answer for a time window is safe: whatever the source still sends has a later change
    // time.
    OptionalLong since = OptionalLong.of(DhcpTime.ofUnixSeconds(NOW + 10));
    assertThat(result(answers, BY_LINK.changedWithin(since, OptionalLong.empty()), NOW + 20))
        .isEqualTo(Result.EMPTY);
    store.runUntil(NOW + 1_500).tick();
    assertWithheld(answers, BY_LINK, NOW + 1_500, WithheldReason.SILENT);
    assertWithheld(answers, everyType().get(1), NOW + 1_500, WithheldReason.RELAY_ID_NEVER_FED);
    assertWithheld(answers, everyType().get(2), NOW + 1_500, WithheldReason.REMOTE_ID_NEVER_FED);
    startRehoming();
    LeaseQuery moving = LeaseQuery.byLink(9, REQUESTOR, Ipv6Address.parse("2001:db8:b::1"));
    assertWithheld(answers, moving, NOW + 1_500, WithheldReason.REHOMING);
  }

  @Test
  void withheldAnswers_areLoggedOnceAMinuteForEachReason() {
    Logger logger = (Logger) LoggerFactory.getLogger(WithheldAnswerCounter.class);
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.start();
    logger.addAppender(log);
    AtomicLong nanos = new AtomicLong(-5);
    logger.getLoggerContext().addTurboFilter(new LogRateLimitFilter(nanos::get));
    try {
      WithheldAnswerCounter withheld = new WithheldAnswerCounter();
      for (int i = 0; i < 3; i++) {
        withheld.increment(WithheldReason.SILENT);
        withheld.increment(WithheldReason.NEVER_FED);
      }
      nanos.addAndGet(Duration.ofMinutes(1).toNanos());
      withheld.increment(WithheldReason.SILENT);
    } finally {
      logger.detachAppender(log);
      logger.getLoggerContext().resetTurboFilterList();
    }
    assertThat(log.list)
        .extracting(ILoggingEvent::getFormattedMessage)
        .satisfiesExactly(
            first -> assertThat(first).startsWith("event=answer_withheld reason=silent count=1: "),
            other -> assertThat(other).contains("reason=never_fed count=1: ", "start a feeder"),
            count -> assertThat(count).startsWith("event=repeats_left_out count=2 "),
            later -> assertThat(later).contains("reason=silent count=4: "));
  }

  /** Starts re-homing more bindings than one job step handles. */
  private void startRehoming() {
    List<Exchange.Builder> exchanges = new ArrayList<>();
    for (int i = 1; i <= 6_000; i++) {
      exchanges.add(exchange(i, "").addLeases(address("2001:db8:b::%x".formatted(i), -1, -1)));
    }
    store.feed(exchanges.toArray(new Exchange.Builder[0]));
    store.link("b", List.of("2001:db8:b::/64"), List.of());
    try (var view = store.view()) {
      assertThat(view.jobs()).hasSize(1);
    }
  }

  /** Admits one batch of queries by link, and returns the result for each link-address. */
  private static List<CompletableFuture<ReadPoint>> admit(AnswerFactory answers, String... links) {
    List<CompletableFuture<ReadPoint>> results =
        Stream.generate(CompletableFuture<ReadPoint>::new).limit(links.length).toList();
    answers.admit(
        IntStream.range(0, links.length).boxed().toList(),
        i -> LeaseQuery.byLink(i, REQUESTOR, Ipv6Address.parse(links[i])),
        new AdmissionListener<Integer>() {
          @Override
          public void onAdmitted(List<Integer> queries, ReadPoint point) {
            queries.forEach(i -> results.get(i).complete(point));
          }

          @Override
          public void onRefused(List<Integer> queries, String reason) {
            queries.forEach(i -> results.get(i).completeExceptionally(new AssertionError(reason)));
          }
        });
    return results;
  }

  @Test
  void query_linkBeingRehomed_waitsForJob() throws Exception {
    startRehoming();
    AnswerFactory answers = answers(Duration.ofSeconds(60));

    List<CompletableFuture<ReadPoint>> batch = admit(answers, "2001:db8:b::1", "2001:db8:a::1");
    CompletableFuture<ReadPoint> waiting = batch.get(0);
    assertThat(batch.get(1).get(30, TimeUnit.SECONDS)).isNotNull();
    assertThat(waiting).isNotDone();
    while (true) {
      try (var view = store.view()) {
        if (view.jobs().isEmpty()) {
          break;
        }
      }
      store.step();
    }
    assertThat(waiting.get(30, TimeUnit.SECONDS)).isNotNull();
  }

  @Test
  void query_rehomingOutlastsTimeout_isTerminated() throws Exception {
    startRehoming();

    LeaseQuery query = LeaseQuery.byLink(9, REQUESTOR, Ipv6Address.parse("2001:db8:b::1"));
    admit(answers(Duration.ofMillis(1)), "2001:db8:b::1").get(0).get(30, TimeUnit.SECONDS);
    assertThat(result(query, NOW)).isEqualTo(Result.TERMINATED);
    assertThat(result(BY_LINK, NOW)).isEqualTo(Result.EMPTY);
    assertThat(result(everyType().get(3), NOW)).isEqualTo(Result.ANSWERED);
  }

  // A rejected check fails the wait, whether it is the first or a later one.
  @Test
  void rehomingWait_checkRejected_fails() {
    startRehoming();
    for (int accepted : List.of(0, 1)) {
      AtomicInteger capacity = new AtomicInteger(accepted);
      Executor readExecutor =
          task -> {
            if (capacity.getAndDecrement() <= 0) {
              throw new RejectedExecutionException("its read queue is full");
            }
            task.run();
          };
      RehomingWaiter waiter =
          new RehomingWaiter(store::view, readExecutor, System::nanoTime, Duration.ofSeconds(60));

      assertThat(waiter.await(Ipv6Address.parse("2001:db8:b::1"), "value").toCompletableFuture())
          .failsWithin(Duration.ofSeconds(30))
          .withThrowableThat()
          .withMessageContaining("its read queue is full");
    }
  }
}

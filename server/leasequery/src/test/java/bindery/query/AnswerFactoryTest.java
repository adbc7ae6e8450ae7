package bindery.query;

import static bindery.query.QueryStoreFixture.NOW;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import bindery.model.Duid;
import bindery.model.Ipv6Address;
import bindery.model.OptionCode;
import bindery.query.active.ActiveAnswerService;
import bindery.store.ChangeListener;
import bindery.store.ChangeSource;
import bindery.store.ReadPoint;
import bindery.store.StoreView;
import bindery.store.model.StoreException;
import bindery.wire.ActiveQuery;
import bindery.wire.LeaseQuery;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests queries that fail before their answer starts. */
final class AnswerFactoryTest {
  private static final LeaseQuery BY_LINK =
      LeaseQuery.byLink(1, Duid.parse("0003000102005e10000a"), Ipv6Address.parse("2001:db8:a::1"));
  private static final ReadPoint POINT = new ReadPoint(0, NOW * 1_000, 0);
  private static final String BASE_TIME = "00640004";

  private final Deque<RuntimeException> failures = new ArrayDeque<>();
  private final List<StoreView> pinned = new ArrayList<>();
  private final List<StoreException> reportedFailures = new ArrayList<>();
  private QueryStoreFixture store;

  @BeforeEach
  void open(@TempDir Path directory) {
    store = QueryStoreFixture.open(directory).link("a", List.of("2001:db8:a::/64"), List.of());
  }

  @AfterEach
  void close() {
    store.close();
  }

  /** Creates a factory whose snapshot supplier first throws the queued failures. */
  private AnswerFactory answers(LongSupplier nanos) {
    ReadGate gate =
        new ReadGate(
            store::barrier,
            ReadMode.LINEARIZABLE,
            store::view,
            Runnable::run,
            System::nanoTime,
            () -> 0);
    AnswerFactory answers =
        new AnswerFactory(
            gate,
            this::view,
            Runnable::run,
            nanos,
            Duration.ofSeconds(5),
            Set.of(),
            reportedFailures::add);
    assertThat(answers.loadServerId()).isPresent();
    return answers;
  }

  private StoreView view() {
    RuntimeException failure = failures.poll();
    if (failure != null) {
      throw failure;
    }
    StoreView view = store.view();
    pinned.add(view);
    return view;
  }

  private static LeaseQuery withBaseTime() {
    return BY_LINK.requesting(List.of(OptionCode.LQ_BASE_TIME));
  }

  /** Returns the single message of a terminated answer, in hexadecimal. */
  private static String onlyMessage(Answer answer) {
    byte[] page = new byte[Answer.PAGE_BYTES_MIN];
    int size = answer.fill(page);
    assertThat(answer.result()).isEqualTo(Answer.Result.TERMINATED);
    assertThat(answer.hasEnded()).isTrue();
    return HexFormat.of().formatHex(page, 0, size);
  }

  // S-72
  @Test
  void start_storeFails_terminatesWithBaseTimeAndNotifiesNode() {
    AnswerFactory answers = answers(System::nanoTime);
    failures.add(new StoreException("a row is corrupt"));

    try (Answer answer = answers.start(withBaseTime(), QueryScope.ALL, POINT)) {
      assertThat(onlyMessage(answer)).contains(BASE_TIME);
      assertThat(answer.status().text()).isEqualTo("the server cannot read its store");
    }
    assertThat(reportedFailures).hasSize(1);
  }

  @Test
  void start_otherFailure_reportsServerFailure() {
    AnswerFactory answers = answers(System::nanoTime);
    failures.add(new IllegalStateException("a fault of ours"));

    try (Answer answer = answers.start(BY_LINK, QueryScope.ALL, POINT)) {
      assertThat(onlyMessage(answer)).doesNotContain(BASE_TIME);
      assertThat(answer.status().text()).isEqualTo("internal server error");
    }
    assertThat(reportedFailures).isEmpty();
  }

  @Test
  void start_baseTimeReadAlsoFails_omitsBaseTime() {
    AnswerFactory answers = answers(System::nanoTime);
    failures.add(new IllegalStateException("a fault of ours"));
    failures.add(new IllegalStateException("and again"));

    try (Answer answer = answers.start(withBaseTime(), QueryScope.ALL, POINT)) {
      assertThat(onlyMessage(answer)).doesNotContain(BASE_TIME);
    }
  }

  @Test
  void start_error_releasesTheSnapshot() {
    boolean[] isBroken = {false};
    AnswerFactory answers =
        answers(
            () -> {
              if (isBroken[0]) {
                throw new AssertionError("broken on purpose");
              }
              return System.nanoTime();
            });
    pinned.clear();
    isBroken[0] = true;

    assertThatThrownBy(() -> answers.start(BY_LINK, QueryScope.ALL, POINT))
        .isInstanceOf(AssertionError.class);
    assertThat(pinned).hasSize(1);
    assertThatThrownBy(pinned.get(0)::level)
        .hasMessageMatching("the store view at revision \\d+ is closed");
  }

  @Test
  void startActive_storeFails_leavesNoSubscriber() {
    List<ChangeListener> subscribers = new ArrayList<>();
    ChangeSource changes =
        new ChangeSource() {
          @Override
          public void addListener(ChangeListener listener) {
            subscribers.add(listener);
          }

          @Override
          public void removeListener(ChangeListener listener) {
            subscribers.remove(listener);
          }
        };
    AnswerFactory answers = answers(System::nanoTime);
    try (ActiveAnswerService active =
        new ActiveAnswerService(
            answers, this::view, changes, Set.of(), reportedFailures::add, System::nanoTime)) {
      ActiveQuery query = ActiveQuery.of(BY_LINK);
      failures.add(new StoreException("a row is corrupt"));
      assertThatThrownBy(() -> active.start(query, QueryScope.ALL, () -> {}))
          .isInstanceOf(StoreException.class);
      assertThat(subscribers).isEmpty();

      active.start(query, QueryScope.ALL, () -> {}).close();
      assertThat(subscribers).isEmpty();
    }
  }
}

package bindery.routes;

import static bindery.routes.RouteSamples.lease;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.GeneratedCases;
import bindery.routes.kernel.HostInterface;
import bindery.wire.ClientData;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that routes converge to the live leases, in whatever order changes and bulk answers
 * arrive.
 */
final class RouteConvergenceTest {
  private static final int SEEDS = GeneratedCases.count(3_000);
  private static final int PREFIXES = 4;
  private static final int CLIENTS = 3;

  // Link 3 belongs to another relay. The last subject is a second address of link 0.
  private static final int OWN_LINKS = 3;
  private static final List<QuerySubject> SUBJECTS =
      List.of(
          RouteSamples.link("2001:db8:0::1"),
          RouteSamples.link("2001:db8:1::1"),
          RouteSamples.link("2001:db8:2::1"),
          RouteSamples.link("fd00::1"));

  @ParameterizedTest(name = "one shared subscription: {0}")
  @ValueSource(booleans = {false, true})
  void routes_afterAnyOrderOfMessages_areThoseOfTheLiveLeases(boolean isShared) {
    for (int seed = 0; seed < SEEDS; seed++) {
      Run run = new Run(new Random(seed), isShared);
      run.shuffle();
      run.settle();
      assertThat(run.relay.routes()).as("seed %d", seed).isEqualTo(run.expected());
      assertThat(run.relay.table.skippedCount()).as("seed %d", seed).isZero();
    }
  }

  private record Lease(int prefix, int client, int link) {
    String text() {
      return "3fff:" + (prefix + 1) + "::/56";
    }

    ClientData live() {
      return RouteSamples.relayed(
          client,
          "2001:db8:ff::7",
          RouteSamples.hop("2001:db8:" + link + "::1", "fe80::" + (client + 1)),
          lease(text(), 7_200));
    }
  }

  /** A subscription as a node serves it: it sends the state at the time it fills a message. */
  private static final class Stream {
    private final IntPredicate hasLink;
    private final List<Lease> pending = new ArrayList<>();
    private final Deque<ClientData> sent = new ArrayDeque<>();

    Stream(IntPredicate hasLink) {
      this.hasLink = hasLink;
    }

    void fill(int index, Map<Integer, Lease> leases) {
      Lease changed = pending.remove(index);
      Lease now = leases.get(changed.prefix());
      if (now == null || !hasLink.test(now.link())) {
        sent.add(RouteSamples.direct(changed.client(), lease(changed.text(), 0)));
      } else if (now.equals(changed)) {
        sent.add(now.live());
      }
    }
  }

  private static final class Run {
    private final Random random;
    private final boolean isShared;
    private final RoutePipelineFixture relay =
        new RoutePipelineFixture(
            100,
            IntStream.range(0, OWN_LINKS)
                .mapToObj(i -> RouteSamples.port("eth" + i, i, "2001:db8:" + i + "::1/64"))
                .toArray(HostInterface[]::new));
    private final ScopeFilter filter = new ScopeFilter(() -> relay.host);
    private final Map<Integer, Lease> leases = new TreeMap<>();
    private final List<Stream> streams = new ArrayList<>();

    // The round in progress.
    private final Set<QuerySubject> queried = new HashSet<>();
    private final Deque<QuerySubject> remaining = new ArrayDeque<>();
    private final Deque<Runnable> answer = new ArrayDeque<>();

    Run(Random random, boolean isShared) {
      this.random = random;
      this.isShared = isShared;
      filter.select(Set.copyOf(SUBJECTS));
      for (int i = 0; i < (isShared ? 1 : SUBJECTS.size()); i++) {
        int own = i % OWN_LINKS;
        streams.add(new Stream(link -> isShared || link == own));
      }
    }

    void shuffle() {
      for (int step = 20 + random.nextInt(200); step > 0; step--) {
        int streamIndex = random.nextInt(streams.size());
        Stream stream = streams.get(streamIndex);
        switch (random.nextInt(10)) {
          case 0, 1 -> changeLease();
          case 2, 3, 4 -> {
            if (!stream.pending.isEmpty()) {
              stream.fill(random.nextInt(stream.pending.size()), leases);
            }
          }
          case 5, 6 -> deliver(streamIndex);
          case 7, 8 -> advanceRound();
          default -> {
            var unused = relay.routes();
          }
        }
      }
    }

    private void changeLease() {
      int prefix = random.nextInt(PREFIXES);
      enqueueChange(leases.remove(prefix));
      if (random.nextInt(4) > 0) {
        leases.put(
            prefix, new Lease(prefix, random.nextInt(CLIENTS), random.nextInt(OWN_LINKS + 1)));
        enqueueChange(leases.get(prefix));
      }
    }

    private void enqueueChange(@Nullable Lease lease) {
      for (Stream stream : streams) {
        if (lease != null && stream.hasLink.test(lease.link()) && !stream.pending.contains(lease)) {
          stream.pending.add(lease);
        }
      }
    }

    private void deliver(int streamIndex) {
      ClientData data = streams.get(streamIndex).sent.poll();
      if (data != null && isShared) {
        relay.table.onSharedChange(filter.subjectOf(data), data);
      } else if (data != null) {
        relay.table.onChange(SUBJECTS.get(streamIndex), data);
      }
    }

    private void beginRound(Set<QuerySubject> subjects) {
      queried.addAll(subjects);
      SUBJECTS.stream().filter(subjects::contains).forEach(remaining::add);
      relay.table.beginRound();
    }

    private void advanceRound() {
      if (queried.isEmpty()) {
        beginRound(
            isShared
                ? Set.copyOf(SUBJECTS)
                : Set.of(SUBJECTS.get(random.nextInt(SUBJECTS.size()))));
      } else if (!answer.isEmpty()) {
        answer.remove().run();
      } else if (!remaining.isEmpty()) {
        QuerySubject subject = remaining.remove();
        for (Lease lease : leases.values()) {
          if (lease.link() == SUBJECTS.indexOf(subject) % OWN_LINKS) {
            answer.add(() -> relay.table.onAnswer(subject, lease.live(), false));
          }
        }
      } else {
        assertThat(relay.table.endRound(queried, Set.of(), Set.of())).isTrue();
        assertThat(relay.plan.removeMissing(device -> true)).isZero();
        queried.clear();
      }
    }

    private void finishRound() {
      while (!queried.isEmpty()) {
        advanceRound();
      }
    }

    // Runs no further query, except those that the table requests.
    void settle() {
      if (random.nextBoolean()) {
        finishRound();
      }
      for (int streamIndex = 0; streamIndex < streams.size(); streamIndex++) {
        Stream stream = streams.get(streamIndex);
        while (!stream.pending.isEmpty()) {
          stream.fill(0, leases);
        }
        while (!stream.sent.isEmpty()) {
          deliver(streamIndex);
        }
      }
      finishRound();
      Set<QuerySubject> inconsistent = relay.table.takeInconsistent();
      if (!inconsistent.isEmpty()) {
        beginRound(isShared ? Set.copyOf(SUBJECTS) : inconsistent);
        finishRound();
      }
      assertThat(relay.table.takeInconsistent()).isEmpty();
    }

    List<String> expected() {
      return leases.values().stream()
          .filter(lease -> lease.link() < OWN_LINKS)
          .map(
              lease ->
                  lease.text() + " via fe80::" + (lease.client() + 1) + " dev eth" + lease.link())
          .toList();
    }
  }
}

package bindery.feed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.TestThreads;
import bindery.apiclient.ServerList;
import bindery.feed.FakeLog.InjectedFailure;
import bindery.feeder.FeedOptions;
import bindery.feeder.FeedStream;
import bindery.feeder.FeederId;
import bindery.raft.model.ProposalException.Kind;
import io.grpc.Status;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests a feeder that connects before the cluster is bootstrapped and has an incarnation. */
final class FeedBeforeBootstrapTest {
  private final FakeLog log = new FakeLog();
  private final FeedServerFixture api = FeedServerFixture.start(log);

  @BeforeEach
  void clearIncarnation() {
    log.clearIncarnation();
  }

  @AfterEach
  void close() {
    api.close();
  }

  @Test
  void open_isUnavailable() {
    try (RawFeeder early = new RawFeeder(api.address()).open("kea1", "f1", 1)) {
      assertThat(early.awaitStatus().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
      assertThat(early.awaitStatus().getDescription()).contains("has not finished bootstrapping");
      assertThat(early.responses()).isEmpty();
    }
    log.assignIncarnation();
    try (RawFeeder later = new RawFeeder(api.address()).open("kea1", "f1", 1)) {
      await().until(later::isOpened);
    }
  }

  private static FeedStream open(ServerList servers) {
    try {
      return FeedStream.open(
          servers, new FeederId("kea1", "f1", 1), FeedOptions.DEFAULT, committed -> {});
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }

  @Test
  void stream_retriesUntilBootstrap_andSurvivesAReconnect() throws Exception {
    try (ServerList servers = new ServerList(List.of(api.address()))) {
      CompletableFuture<FeedStream> opening =
          CompletableFuture.supplyAsync(() -> open(servers), TestThreads.NEW_THREAD);
      await().until(() -> log.sessions() >= 2);
      assertThat(opening).isNotDone();
      log.assignIncarnation();

      try (FeedStream stream = opening.join()) {
        stream.put(FeedItems.item(1));
        stream.flush();
        // After a lost connection, the feeder must see the same incarnation.
        log.fail(new InjectedFailure(Kind.INDETERMINATE, false));
        stream.put(FeedItems.item(2));
        stream.flush();
      }
      assertThat(FeedItems.numbers(log.applied("kea1/f1"))).containsExactly(1, 2);
    }
  }
}

package bindery.feeder;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import bindery.apiclient.ServerList;
import bindery.base.Scheduler;
import bindery.kea.FakeCluster;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

final class LinkImportTaskTest {
  private final AtomicInteger reimports = new AtomicInteger();
  private volatile BooleanSupplier onPoll = () -> true;

  private final LinkSource links =
      new LinkSource() {
        @Override
        public boolean poll() {
          return onPoll.getAsBoolean();
        }

        @Override
        public void requestReimport() {
          reimports.incrementAndGet();
        }

        @Override
        public void onLinksChanged(List<Long> subnetIds) {}
      };

  private final LinkImportTask task = new LinkImportTask(links, Scheduler.system());

  @Test
  void isDone_reimportRequestedDuringAPoll_waitsForTheNextImport() throws InterruptedException {
    assertThat(task.isDone()).isFalse();
    var unused = task.poll();
    assertThat(task.isDone()).isTrue();

    onPoll =
        () -> {
          task.requestReimport();
          return true;
        };
    unused = task.poll();
    assertThat(task.isDone()).isFalse();
    assertThat(reimports).hasValue(1);

    onPoll = () -> true;
    unused = task.poll();
    assertThat(task.isDone()).isTrue();
  }

  @Test
  void isDone_importThrows_doesNotHoldBackLeases() {
    onPoll =
        () -> {
          throw new IllegalStateException("broken");
        };

    assertThatThrownBy(task::poll).hasMessage("broken");

    assertThat(task.isDone()).isTrue();
  }

  @Test
  void runtime_anotherTaskThrows_stillImportsLinks() throws IOException {
    AtomicBoolean hasFailed = new AtomicBoolean();
    try (FakeCluster cluster = new FakeCluster();
        ServerList servers = new ServerList(List.of(cluster.address()));
        FeederRuntime runtime = TestRuntimes.create("kea1", "host", servers, Scheduler.system())) {
      onPoll = hasFailed::get;
      runtime.importLinks(links);
      assertThat(runtime.areLinksImported()).isFalse();

      runtime.repeat(
          "source-changes",
          () -> {
            hasFailed.set(true);
            throw new IllegalStateException("broken");
          });

      await().until(runtime::areLinksImported);
    }
  }
}

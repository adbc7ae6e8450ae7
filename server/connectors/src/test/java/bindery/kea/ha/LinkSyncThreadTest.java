package bindery.kea.ha;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.apiclient.FeederChecker;
import bindery.apiclient.LinkClient;
import bindery.apiclient.ServerList;
import bindery.base.Scheduler;
import bindery.feeder.FeedOptions;
import bindery.feeder.FeederEnvironment;
import bindery.feeder.FeederLifecycle;
import bindery.feeder.FeederNameGuard;
import bindery.feeder.SourceWatcher;
import bindery.kea.FakeCluster;
import bindery.kea.config.KeaConfigMonitor;
import bindery.kea.link.KeaLinkSync;
import bindery.kea.link.LinkImporter;
import bindery.v1.CheckFeederResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LinkSyncThreadTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  @AutoClose private final FakeCluster cluster = new FakeCluster();
  @AutoClose private final ServerList servers = new ServerList(List.of(cluster.address()));
  @AutoClose private final LinkSyncThread thread;
  private final KeaLinkSync links;
  private volatile FeederChecker checker = request -> CheckFeederResponse.getDefaultInstance();

  LinkSyncThreadTest(@TempDir Path directory) throws IOException {
    Path file =
        Files.writeString(
            directory.resolve("kea-dhcp6.conf"),
            "{ \"Dhcp6\": { \"subnet6\": [ { \"id\": 5, \"subnet\": \"2001:db8:5::/64\" } ] } }");
    links =
        new KeaLinkSync(
            new KeaConfigMonitor(
                Optional.empty(), Optional.of(file), List.of(), Map.of(), Scheduler.system()),
            "kea1",
            new LinkImporter(new LinkClient(servers, TIMEOUT), line -> {}),
            line -> {},
            System::nanoTime);
    FeederChecker current = request -> checker.check(request);
    FeederNameGuard guard =
        new FeederNameGuard(current, "kea1", "host", Path.of("state"), FeederEnvironment.system());
    guard.onOpened();
    thread =
        new LinkSyncThread(
            links,
            new SourceWatcher(
                current,
                new FeederLifecycle(servers, FeedOptions.DEFAULT, guard),
                InstantSource.system(),
                time -> true,
                ids -> {}),
            Scheduler.system());
  }

  @Test
  void isDone_reimportRequestedDuringAPoll_waitsForTheNextImport() {
    assertThat(thread.isDone()).isFalse();
    var unused = thread.poll();
    assertThat(thread.isDone()).isTrue();

    links.onBackupAck(ack -> thread.requestReimport());
    unused = thread.poll();
    assertThat(thread.isDone()).isFalse();

    links.onBackupAck(ack -> {});
    unused = thread.poll();
    assertThat(thread.isDone()).isTrue();
  }

  @Test
  void isDone_importThrows_doesNotHoldBackLeases() {
    links.onBackupAck(
        ack -> {
          throw new IllegalStateException("broken");
        });

    var unused = thread.poll();

    assertThat(thread.isDone()).isTrue();
  }

  @Test
  void start_sourceCheckThrows_stillImportsLinks() {
    AtomicInteger checks = new AtomicInteger();
    checker =
        request -> {
          thread.requestReimport();
          checks.incrementAndGet();
          throw new IllegalStateException("broken");
        };

    thread.start();

    await().atMost(TIMEOUT).until(() -> checks.get() > 0 && thread.isDone());
  }
}

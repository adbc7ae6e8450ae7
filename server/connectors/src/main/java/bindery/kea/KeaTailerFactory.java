package bindery.kea;

import bindery.apiclient.AdminClient;
import bindery.apiclient.LinkClient;
import bindery.apiclient.ServerList;
import bindery.base.Scheduler;
import bindery.feeder.FeederEnvironment;
import bindery.feeder.FeederNameGuard;
import bindery.feeder.tail.LeaseFileTailer;
import bindery.feeder.tail.LeaseFileTailer.BackgroundTask;
import bindery.feeder.tail.LeaseJournal;
import bindery.feeder.tail.TailerOptions;
import bindery.kea.config.KeaConfigMonitor;
import bindery.kea.csv.KeaLeaseJournal;
import bindery.kea.link.KeaLinkSync;
import bindery.kea.link.LinkImporter;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Creates the tailer that feeds a Kea memfile lease file, with background tasks that sync links
 * from Kea's configuration and send heartbeats while Kea responds.
 */
public final class KeaTailerFactory {

  private static final Duration LINK_POLL_INTERVAL = Duration.ofSeconds(3);

  private KeaTailerFactory() {}

  /**
   * Creates a tailer without starting it. See {@link LeaseFileTailer} for the other parameters.
   *
   * @param monitor supplies the configuration to sync links from
   * @param sendsHeartbeats true only if the operator has named the control socket: a source that
   *     has once sent heartbeats is expected to continue
   * @param onLinkSync receives the link import before it first runs
   */
  public static LeaseFileTailer create(
      TailerOptions options,
      KeaConfigMonitor monitor,
      boolean sendsHeartbeats,
      ServerList servers,
      ServerList adminServers,
      Consumer<String> reporter,
      Consumer<KeaLinkSync> onLinkSync,
      FeederEnvironment environment) {
    Scheduler scheduler = environment.scheduler();
    return new LeaseFileTailer(
        options,
        journal(options.file(), options, monitor, scheduler),
        servers,
        adminServers,
        reporter,
        sendHeartbeat -> {
          List<BackgroundTask> tasks = new ArrayList<>();
          tasks.add(linkSyncTask(monitor, options, adminServers, reporter, onLinkSync, scheduler));
          if (sendsHeartbeats) {
            tasks.add(
                new KeaLivenessProbe(
                    monitor, new AdminClient(adminServers, options.callTimeout()), sendHeartbeat));
          }
          return tasks;
        },
        environment);
  }

  static LeaseJournal journal(
      Path file, TailerOptions options, KeaConfigMonitor monitor, Scheduler scheduler) {
    return new ObservedJournal(
        new KeaLeaseJournal(
            file, options.pollInterval(), monitor::relayVariables, scheduler::nanoTime),
        monitor);
  }

  private static BackgroundTask linkSyncTask(
      KeaConfigMonitor monitor,
      TailerOptions options,
      ServerList adminServers,
      Consumer<String> reporter,
      Consumer<KeaLinkSync> onLinkSync,
      Scheduler scheduler) {
    KeaLinkSync linkSync =
        new KeaLinkSync(
            monitor,
            options.source(),
            new LinkImporter(
                new LinkClient(adminServers, options.callTimeout()),
                change -> reporter.accept("link " + change)),
            reporter,
            scheduler::nanoTime);
    onLinkSync.accept(linkSync);
    return new BackgroundTask() {
      @Override
      public String name() {
        return "kea-links";
      }

      @Override
      public Duration runOnce() throws InterruptedException {
        var unused = linkSync.poll();
        return LINK_POLL_INTERVAL;
      }

      @Override
      public boolean isReady() throws InterruptedException {
        return linkSync.poll();
      }

      @Override
      public void onStart(FeederNameGuard guard) {
        linkSync.guardWith(guard);
      }

      @Override
      public void onLinksChanged(List<Long> subnetIds) {
        linkSync.onLinksChanged(subnetIds);
      }

      @Override
      public void onWritesLost() {
        linkSync.requestReimport();
      }
    };
  }
}

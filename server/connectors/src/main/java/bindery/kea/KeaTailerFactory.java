package bindery.kea;

import bindery.apiclient.AdminClient;
import bindery.apiclient.LinkClient;
import bindery.apiclient.ServerList;
import bindery.feeder.LeaseFileTailer;
import bindery.feeder.LeaseFileTailer.BackgroundTask;
import bindery.feeder.TailerOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Creates the tailer that feeds a Kea memfile lease file, with background tasks that sync links
 * from Kea's configuration and send heartbeats while Kea responds.
 */
public final class KeaTailerFactory {
  private static final Duration CONTROL_TIMEOUT = Duration.ofSeconds(5);
  private static final Duration LINK_POLL_INTERVAL = Duration.ofSeconds(3);

  private KeaTailerFactory() {}

  /**
   * Creates a tailer without starting it. See {@link LeaseFileTailer} for the other parameters.
   *
   * @param controlSocket Kea's control socket; if empty, no heartbeats are sent
   * @param configuration the file to sync links from; if empty, links come from the control socket,
   *     if there is one
   * @param onLinkSync receives the link import, if there is one, before it first runs
   */
  public static LeaseFileTailer create(
      TailerOptions options,
      Optional<Path> controlSocket,
      Optional<Path> configuration,
      ServerList servers,
      ServerList adminServers,
      Consumer<String> reporter,
      Consumer<KeaLinkSync> onLinkSync) {
    return new LeaseFileTailer(
        options,
        new KeaLeaseJournal(options.file(), options.pollInterval()),
        servers,
        adminServers,
        reporter,
        sendHeartbeat -> {
          List<BackgroundTask> tasks = new ArrayList<>();
          configProvider(controlSocket, configuration)
              .map(provider -> linkSyncTask(provider, options, adminServers, reporter, onLinkSync))
              .ifPresent(tasks::add);
          controlSocket
              .map(
                  socket ->
                      new KeaLivenessProbe(
                          new KeaControlSocket(socket, CONTROL_TIMEOUT),
                          new AdminClient(adminServers, options.callTimeout()),
                          sendHeartbeat))
              .ifPresent(tasks::add);
          return tasks;
        });
  }

  private static Optional<KeaConfigProvider> configProvider(
      Optional<Path> controlSocket, Optional<Path> configuration) {
    Optional<KeaConfigProvider> file = configuration.map(FileConfigProvider::new);
    Optional<KeaConfigProvider> kea =
        controlSocket.map(
            socket ->
                ServerConfigProvider.forControlSocket(
                    socket, "(set --kea-config to Kea's configuration file)"));
    return file.isPresent() && kea.isPresent()
        ? Optional.of(new FileOrServerConfigProvider(file.get(), kea.get()))
        : file.or(() -> kea);
  }

  private static BackgroundTask linkSyncTask(
      KeaConfigProvider provider,
      TailerOptions options,
      ServerList adminServers,
      Consumer<String> reporter,
      Consumer<KeaLinkSync> onLinkSync) {
    KeaLinkSync linkSync =
        new KeaLinkSync(
            provider,
            options.source(),
            new LinkImporter(
                new LinkClient(adminServers, options.callTimeout()),
                change -> reporter.accept("link " + change)),
            reporter,
            System::nanoTime);
    onLinkSync.accept(linkSync);
    return new BackgroundTask() {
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
      public void onClusterRestored() {
        linkSync.requestReimport();
      }
    };
  }
}

package bindery.raft.checkpoint;

import bindery.base.DurableFiles;
import bindery.peer.v1.HelloReply;
import bindery.peer.v1.HelloRequest;
import bindery.raft.model.OldClusterException;
import bindery.raft.peer.MemberAdmission;
import bindery.raft.peer.Peers;
import bindery.raft.storage.DataDirectory;
import bindery.raft.storage.OldData;
import bindery.raft.storage.StoreConversion;
import bindery.store.BindingStore;
import bindery.store.migrate.StoreMigration;
import bindery.store.model.AppliedIndex;
import bindery.store.model.StoreException;
import bindery.util.NetworkErrors;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces a store of an old level before the node opens it. A cluster's only member converts a
 * copy of its store. Any other member fetches the store of a peer that has a supported level, or
 * refuses to start: members that each converted their own store would get different rows.
 *
 * <pre>
 * DATA/converting/         the new store while it is built; deleted after a failure or a crash
 * DATA/converted/          the complete new store, until it is renamed to DATA/store
 * DATA/conversion-end      the last log entry that the new store had
 * DATA/store-of-level-N/   the old store, until an operator deletes it
 * </pre>
 *
 * <p>Until {@code converted} exists, the data is unchanged, and the previous version can still run
 * it. From then on, each start finishes the replacement.
 */
public final class OldStoreReplacer {
  private static final Logger LOG = LoggerFactory.getLogger(OldStoreReplacer.class);
  private static final String OLD_STORE_PREFIX = "store-of-level-";
  private static final Duration HEARTBEAT_TIMEOUT = Duration.ofSeconds(5);

  private final DataDirectory directory;
  private final Peers peers;
  private final MemberAdmission admission;
  private final CheckpointFetcher fetcher;
  private final Path converting;
  private final Path converted;

  public OldStoreReplacer(
      DataDirectory directory, Peers peers, MemberAdmission admission, CheckpointFetcher fetcher) {
    this.directory = directory;
    this.peers = peers;
    this.admission = admission;
    this.fetcher = fetcher;
    converting = directory.path().resolve("converting");
    converted = directory.path().resolve("converted");
  }

  /**
   * Replaces the store if it is old. Blocks.
   *
   * @throws OldClusterException if the whole cluster is old
   * @throws IOException if no peer answers, or the conversion fails
   */
  public void run() throws IOException {
    DurableFiles.delete(converting);
    if (Files.exists(converted) && Files.exists(directory.store())) {
      // The previous version may have run the old store since, so the copy can be outdated.
      DurableFiles.move(converted, converting);
      DurableFiles.delete(converting);
    }
    Optional<OldData> old = Files.exists(converted) ? Optional.empty() : findOldData();
    if (old.isPresent()) {
      createNewStore(old.get());
      setStoreAside(old.get().level());
    }
    if (Files.exists(converted)) {
      StoreConversion.recordEnd(directory.path(), converted);
      DurableFiles.move(converted, directory.store());
      LOG.info("event=store_converted replaced the old store with one of a supported level");
    }
    logOldStores();
  }

  private Optional<OldData> findOldData() throws IOException {
    try {
      return OldData.find(directory.path());
    } catch (StoreException e) {
      return Optional.empty(); // StartupRepair reports or replaces an unreadable store
    }
  }

  private void createNewStore(OldData old) throws IOException {
    try {
      if (old.isSoleMember()) {
        convert(old);
      } else {
        fetch(old);
      }
      DurableFiles.move(converting, converted);
    } finally {
      DurableFiles.delete(converting);
    }
  }

  private void convert(OldData old) throws IOException {
    old.checkReplaceable();
    try {
      StoreConversion.convertInto(converting, old);
    } catch (IOException | StoreException e) {
      throw new IOException(old.cannotConvert(String.valueOf(e.getMessage())), e);
    }
  }

  private void fetch(OldData old) throws IOException {
    fetcher.useStoredMembers();
    List<String> failures = new ArrayList<>();
    for (String peer : peers.others()) {
      try {
        fetchFrom(peer, old);
        return;
      } catch (OldClusterException e) {
        if (!old.isFinalized()) {
          throw new OldClusterException(old.refusal());
        }
        failures.add(e.getMessage());
      } catch (IOException e) {
        failures.add(e.getMessage());
      }
    }
    throw new IOException(
        "no member provides a store of level %s or above (%s). If one has it, start that member first. Otherwise: %s"
            .formatted(BindingStore.LEVEL_MIN, String.join("; ", failures), old.refusal()));
  }

  private void fetchFrom(String peer, OldData old) throws IOException {
    checkVersion(peer);
    fetcher.deleteInterruptedDownloads();
    old.checkReplaceable();
    long minIndex = StartupRecovery.neededIndex(directory, old.log());
    AppliedIndex position = fetcher.fetchTo(converting, List.of(peer), minIndex, 0);
    if (StoreMigration.readLevel(converting) == 0) {
      throw new IOException(peer + " has no data yet");
    }
    // A store that is ahead of the log must always be explained by the marker.
    directory.updateMarker(marker -> marker.withCheckpoint(position.index()));
  }

  // A heartbeat does not show the cluster's level, but it can save the peer a checkpoint.
  private void checkVersion(String peer) throws IOException {
    HelloRequest request = HelloRequest.newBuilder().setIdentity(admission.identity()).build();
    HelloReply reply;
    try {
      reply = peers.client(peer).orElseThrow().heartbeat(request, HEARTBEAT_TIMEOUT).join();
    } catch (CompletionException e) {
      throw new IOException("cannot reach " + peer + ": " + NetworkErrors.describe(e), e);
    }
    if (reply.getProgress().getLevelSupported() < BindingStore.LEVEL_MIN) {
      throw new OldClusterException(peer + " runs a version that supports only old levels");
    }
  }

  private void setStoreAside(long level) throws IOException {
    if (Files.exists(directory.store())) {
      Path oldStore = directory.path().resolve(OLD_STORE_PREFIX + level);
      DurableFiles.delete(oldStore);
      DurableFiles.move(directory.store(), oldStore);
    }
  }

  private void logOldStores() throws IOException {
    try (DirectoryStream<Path> oldStores =
        Files.newDirectoryStream(directory.path(), OLD_STORE_PREFIX + "*")) {
      for (Path oldStore : oldStores) {
        LOG.warn(
            "event=old_store_kept the store from before the upgrade is kept in {}; it has"
                + " subscribers' data that no retention removes; delete it after you have checked"
                + " the leases and saved a new backup",
            oldStore);
      }
    }
  }
}

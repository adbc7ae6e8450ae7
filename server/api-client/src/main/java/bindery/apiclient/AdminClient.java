package bindery.apiclient;

import bindery.apiclient.ServerList.Effect;
import bindery.util.NetworkErrors;
import bindery.v1.AdminGrpc;
import bindery.v1.BeginHashRequest;
import bindery.v1.BeginHashResponse;
import bindery.v1.ChangeMembersRequest;
import bindery.v1.ChangeMembersResponse;
import bindery.v1.CountHistoryRequest;
import bindery.v1.CountHistoryResponse;
import bindery.v1.FinalizeUpgradeRequest;
import bindery.v1.FinalizeUpgradeResponse;
import bindery.v1.FlushRequest;
import bindery.v1.FlushResponse;
import bindery.v1.HashRequest;
import bindery.v1.HashResponse;
import bindery.v1.ProveRequest;
import bindery.v1.ProveResponse;
import bindery.v1.SaveSnapshotRequest;
import bindery.v1.SetSettingsRequest;
import bindery.v1.SetSettingsResponse;
import bindery.v1.SnapshotChunk;
import bindery.v1.StatusRequest;
import bindery.v1.StatusResponse;
import bindery.v1.VerifyRequest;
import bindery.v1.VerifyResponse;
import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.Iterator;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Calls the admin gRPC service on the first reachable node of a server list. Each call blocks for
 * at most the deadline per server tried. Thread-safe.
 */
public final class AdminClient implements StatusReader {
  private static final long SNAPSHOT_HOURS_MAX = 12;

  private final ServerList servers;
  private final Duration deadline;

  /**
   * Creates a client.
   *
   * @param deadline per call and server; {@link #verify} and {@link #hash} must read the whole
   *     store within it
   */
  public AdminClient(ServerList servers, Duration deadline) {
    this.servers = servers;
    this.deadline = deadline;
  }

  private <T> T call(Effect effect, Function<AdminGrpc.AdminBlockingStub, T> rpc)
      throws ApiException, InterruptedException {
    return servers.call(
        effect,
        deadline,
        channel ->
            rpc.apply(
                AdminGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(deadline.toMillis(), TimeUnit.MILLISECONDS)));
  }

  @Override
  public StatusResponse status() throws ApiException, InterruptedException {
    return call(Effect.READ, stub -> stub.status(StatusRequest.getDefaultInstance()));
  }

  /** Checks that the node can commit and read. A failed check is reported in the response. */
  public ProveResponse checkHealth() throws ApiException, InterruptedException {
    return call(Effect.READ, stub -> stub.prove(ProveRequest.getDefaultInstance()));
  }

  /** Makes the node flush its memtables and take a Raft snapshot. */
  public FlushResponse flush() throws ApiException, InterruptedException {
    return call(Effect.IDEMPOTENT_WRITE, stub -> stub.flush(FlushRequest.getDefaultInstance()));
  }

  /** Makes the node check that its rows and indexes are consistent. */
  public VerifyResponse verify() throws ApiException, InterruptedException {
    return call(Effect.READ, stub -> stub.verify(VerifyRequest.getDefaultInstance()));
  }

  /** Makes every node pin a snapshot of its store at the same revision. Needs a quorum. */
  public BeginHashResponse beginHash() throws ApiException, InterruptedException {
    return call(Effect.READ, stub -> stub.beginHash(BeginHashRequest.getDefaultInstance()));
  }

  /**
   * Returns the hash of the node's pinned snapshot.
   *
   * @throws ApiException {@code NOT_FOUND} if the snapshot was released; {@code UNREACHABLE} also
   *     if the node has not reached the revision
   */
  public HashResponse hash(BeginHashResponse beginResponse)
      throws ApiException, InterruptedException {
    HashRequest request =
        HashRequest.newBuilder()
            .setToken(beginResponse.getToken())
            .setRevision(beginResponse.getRevision())
            .build();
    return call(Effect.READ, stub -> stub.hash(request));
  }

  /**
   * Raises the cluster level by one.
   *
   * @throws ApiException {@code REFUSED}, naming the members that do not support the level
   */
  public FinalizeUpgradeResponse finalizeUpgrade() throws ApiException, InterruptedException {
    return call(
        Effect.NON_IDEMPOTENT_WRITE,
        stub -> stub.finalizeUpgrade(FinalizeUpgradeRequest.getDefaultInstance()));
  }

  /**
   * Changes the given settings.
   *
   * @throws ApiException {@code REFUSED} if one is out of range
   */
  public SetSettingsResponse setSettings(SetSettingsRequest request)
      throws ApiException, InterruptedException {
    return call(Effect.IDEMPOTENT_WRITE, stub -> stub.setSettings(request));
  }

  /** Counts the history records that this retention would delete. */
  public CountHistoryResponse countHistory(long retainSeconds)
      throws ApiException, InterruptedException {
    CountHistoryRequest request =
        CountHistoryRequest.newBuilder().setRetainHistorySeconds(retainSeconds).build();
    return call(Effect.READ, stub -> stub.countHistory(request));
  }

  /**
   * Changes the membership or transfers leadership.
   *
   * @throws ApiException {@code REFUSED} if the cluster could not continue after the change; {@code
   *     UNKNOWN_OUTCOME} if it timed out or the result is unknown
   */
  public ChangeMembersResponse changeMembers(ChangeMembersRequest request)
      throws ApiException, InterruptedException {
    return call(Effect.NON_IDEMPOTENT_WRITE, stub -> stub.changeMembers(request));
  }

  /**
   * Downloads a snapshot of the node's store. The deadline applies to connecting; the transfer may
   * take {@value #SNAPSHOT_HOURS_MAX} hours.
   *
   * @param isLocal whether to skip the quorum check
   * @param sink receives the chunks in order; an exception from it aborts the call
   * @return the snapshot's revision
   * @throws ApiException if no server responds or the transfer is interrupted
   */
  public long saveSnapshot(boolean isLocal, Consumer<ByteString> sink)
      throws ApiException, InterruptedException {
    SaveSnapshotRequest request = SaveSnapshotRequest.newBuilder().setLocal(isLocal).build();
    return servers.call(
        Effect.READ,
        deadline,
        channel -> {
          long revision = 0;
          try {
            Iterator<SnapshotChunk> chunks =
                AdminGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(SNAPSHOT_HOURS_MAX, TimeUnit.HOURS)
                    .saveSnapshot(request);
            while (chunks.hasNext()) {
              SnapshotChunk chunk = chunks.next();
              revision = chunk.getRevision();
              sink.accept(chunk.getOctets());
            }
          } catch (StatusRuntimeException e) {
            if (revision == 0) {
              throw e;
            }
            // Do not fail over: another server cannot continue this transfer.
            throw Status.ABORTED
                .withDescription(
                    "the snapshot download was interrupted: " + NetworkErrors.describe(e))
                .withCause(e)
                .asRuntimeException();
          }
          return revision;
        });
  }
}

package bindery.feed;

import bindery.grpc.GrpcErrors;
import bindery.grpc.Proposer;
import bindery.log.v1.Command;
import bindery.log.v1.ForceResync;
import bindery.log.v1.OpenResult;
import bindery.raft.model.CommandLevel;
import bindery.v1.Open;
import com.google.protobuf.ByteString;
import io.grpc.Status;
import java.nio.ByteBuffer;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds from a feeder's {@code Open} that the cluster has lost updates that it had acknowledged,
 * and makes all sources resync. If every member that had them is reverted or down, only a feeder
 * can show that.
 */
final class LostUpdates {
  private static final Logger LOG = LoggerFactory.getLogger(LostUpdates.class);

  private LostUpdates() {}

  /**
   * Returns whether the cluster has gone back. A restore or a rebuild has another incarnation, and
   * a removed source or feeder has no sequence number.
   */
  static boolean areShownBy(Open open, OpenResult stored) {
    return open.getAcknowledgedIncarnation().equals(stored.getIncarnation())
        && stored.getLastSequence() > 0
        && stored.getLastSequence() < open.getAcknowledgedSequence();
  }

  /**
   * Proposes the resync, and returns the status that ends the stream. The feeder repeats its {@code
   * Open}, and so its report, until it finds the new incarnation.
   */
  static CompletableFuture<Status> forceResync(Proposer proposer, Open open, OpenResult stored) {
    LOG.error(
        "event=data_lost the cluster has the updates of feeder {} of source {} up to sequence {},"
            + " but had acknowledged them up to {}, so acknowledged updates are missing; the feeders"
            + " resync; repeat any imports and recent changes to links and settings, and find the"
            + " disk that was reverted",
        open.getFeeder(),
        open.getSource(),
        stored.getLastSequence(),
        open.getAcknowledgedSequence());
    Command command =
        Command.newBuilder()
            .setLevel(CommandLevel.ANY)
            .setForceResync(
                ForceResync.newBuilder().setIncarnation(successorOf(stored.getIncarnation())))
            .build();
    return proposer
        .propose(command)
        .handle(
            (result, error) ->
                error != null
                    ? GrpcErrors.of(error)
                    : Status.UNAVAILABLE.withDescription(
                        "the cluster has lost acknowledged updates; open the stream again"));
  }

  // All nodes derive the same one, so the store ignores further reports for the old incarnation.
  private static ByteString successorOf(ByteString incarnation) {
    UUID hash = UUID.nameUUIDFromBytes(incarnation.toByteArray());
    return ByteString.copyFrom(
        ByteBuffer.allocate(2 * Long.BYTES)
            .putLong(hash.getMostSignificantBits())
            .putLong(hash.getLeastSignificantBits())
            .flip());
  }
}

package bindery.feeder;

import bindery.apiclient.ApiException;
import bindery.apiclient.ApiException.Kind;
import bindery.base.NodeApi;
import bindery.v1.Opened;
import com.google.protobuf.ByteString;
import io.grpc.Status;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Distinguishes the reasons for which a feeder cannot open or resume its session. */
public final class SessionErrors {
  private static final Pattern HELD_EPOCH =
      Pattern.compile(Pattern.quote(NodeApi.HELD_EPOCH) + "(\\d{1,18})$");

  private SessionErrors() {}

  /** Returns the cluster's epoch of a feeder that it has fenced; otherwise 0. */
  public static long heldEpoch(ApiException failure) {
    Matcher epoch = HELD_EPOCH.matcher(String.valueOf(failure.getMessage()));
    return failure.kind() == Kind.FENCED && epoch.find() ? Long.parseLong(epoch.group(1)) : 0;
  }

  static boolean hasHeldEpoch(ApiException failure) {
    return String.valueOf(failure.getMessage()).contains(NodeApi.HELD_EPOCH);
  }

  /** Returns whether a session has ended so that the next can put lost leases on hold. */
  public static boolean hasServerGoneBack(ApiException failure) {
    return failure.kind() == Kind.FENCED
        && String.valueOf(failure.getMessage()).contains(NodeApi.SERVER_WENT_BACK);
  }

  /** Returns whether the node refused to displace another program's session. */
  public static boolean isNameInUse(ApiException failure) {
    return Status.fromThrowable(failure).getCode() == Status.Code.ALREADY_EXISTS;
  }

  /** Returns whether a {@code RESTORED} failure is due to the removal of the source or feeder. */
  public static boolean isRemoval(ApiException failure) {
    return Status.fromThrowable(failure).getCode() == Status.Code.NOT_FOUND;
  }

  /**
   * Throws {@code RESTORED} if a new session shows that the cluster lacks acknowledged items.
   *
   * @param incarnation the cluster's incarnation when it acknowledged them
   * @param acknowledged the sequence number of the last one
   */
  public static void checkNothingLost(
      Opened session, FeederId feeder, ByteString incarnation, long acknowledged)
      throws ApiException {
    boolean isSameCluster = session.getIncarnation().equals(incarnation);
    if (isSameCluster && session.getLastSequence() >= acknowledged) {
      return;
    }
    if (!isSameCluster) {
      throw new ApiException(
          Kind.RESTORED,
          "the cluster was restored or rebuilt, or has lost updates; send all leases again");
    }
    if (session.getLastSequence() == 0) {
      throw new ApiException(
          Kind.RESTORED,
          "source %s or its feeder %s was removed from the cluster"
              .formatted(feeder.source(), feeder.feeder()),
          Status.NOT_FOUND.asException());
    }
    throw new ApiException(
        Kind.RESTORED,
        "the cluster was restored: it has the items of %s up to sequence %s, but had acknowledged them up to %s; send all leases again"
            .formatted(feeder, session.getLastSequence(), acknowledged));
  }
}

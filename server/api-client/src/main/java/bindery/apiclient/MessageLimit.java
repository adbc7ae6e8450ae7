package bindery.apiclient;

import bindery.base.NodeApi;
import io.grpc.Metadata;
import io.grpc.Status;

/**
 * Distinguishes a gRPC call that exceeded the message size limit from one that failed because of
 * overload. Both return RESOURCE_EXHAUSTED, but retrying the first never succeeds (see feed.proto).
 */
public final class MessageLimit {
  /** The trailer that marks an oversized message. */
  static final Metadata.Key<String> TRAILER =
      Metadata.Key.of(NodeApi.MESSAGE_LIMIT_TRAILER, Metadata.ASCII_STRING_MARSHALLER);

  private MessageLimit() {}

  public static boolean isExceeded(Throwable failure) {
    Metadata trailers = Status.trailersFromThrowable(failure);
    return trailers != null && trailers.containsKey(TRAILER);
  }
}

package bindery.util;

import java.io.EOFException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.UnresolvedAddressException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeoutException;
import java.util.regex.Pattern;

/**
 * Describes the failure of a connection or a remote call for an operator, without the class names
 * and diagnostics that the JDK, Netty, gRPC and Ratis put in their messages.
 */
public final class NetworkErrors {
  private static final int CAUSES_MAX = 20; // cause chains can be cyclic

  private static final Pattern GRPC_CODE = Pattern.compile("^[A-Z_]{4,}: ");
  private static final Pattern INTERNALS =
      Pattern.compile(
          String.join(
              "|",
              // the class of a wrapped exception, and the status code if it is gRPC's
              "\\b(?:[a-z]\\w*\\.)+[A-Z][\\w$]*(?:Exception|Error): (?:[A-Z_]{4,}: )?",
              // the system call of Netty's native transport
              "\\b\\w+\\(\\.\\.\\) failed[^:]*: ",
              "(?s:\\s*Channel Pipeline: .*)"));
  private static final Pattern GRPC_DEADLINE =
      Pattern.compile("(?s)(?:\\w+ )?deadline (?:exceeded after|was exceeded|CallOptions).*");

  private NetworkErrors() {}

  /**
   * Returns the outermost message that says more than its cause. Only an unexpected exception
   * without any message is described by its class.
   */
  public static String describe(Throwable failure) {
    List<Throwable> chain = new ArrayList<>();
    for (Throwable each = failure;
        each != null && chain.size() < CAUSES_MAX;
        each = each.getCause()) {
      chain.add(each);
    }
    Throwable root = chain.get(chain.size() - 1);
    if (root instanceof UnresolvedAddressException) {
      return "unknown host (the DNS lookup failed)";
    }
    // The JDK wraps an end of input in messages about its parsers. Our own code throws it directly.
    if (root instanceof EOFException && (chain.size() > 1 || !hasOwnMessage(root))) {
      return "the connection was closed";
    }
    return chain.stream()
        .filter(NetworkErrors::hasOwnMessage)
        .map(each -> simplify(String.valueOf(each.getMessage())))
        .findFirst()
        .or(() -> chain.stream().flatMap(each -> describeType(each).stream()).findFirst())
        .orElseGet(root::toString);
  }

  /** Removes the libraries' internals from a message. */
  public static String simplify(String message) {
    String text = GRPC_CODE.matcher(message).replaceFirst("");
    return GRPC_DEADLINE.matcher(INTERNALS.matcher(text).replaceAll("")).replaceFirst("timed out");
  }

  // A gRPC status with a cause has a generic description, such as "io exception".
  private static boolean hasOwnMessage(Throwable failure) {
    String message = failure.getMessage();
    Throwable cause = failure.getCause();
    if (message == null || message.isBlank()) {
      return false;
    }
    return cause == null
        || !(message.equals(cause.toString()) || GRPC_CODE.matcher(message).find());
  }

  private static Optional<String> describeType(Throwable failure) {
    if (failure instanceof ConnectException) {
      return Optional.of("cannot connect");
    }
    if (failure instanceof ClosedChannelException) {
      return Optional.of("the connection was closed");
    }
    if (failure instanceof TimeoutException || failure instanceof SocketTimeoutException) {
      return Optional.of("timed out");
    }
    return failure instanceof CancellationException ? Optional.of("cancelled") : Optional.empty();
  }
}

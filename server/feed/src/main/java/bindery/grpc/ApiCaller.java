package bindery.grpc;

import bindery.tls.CertificatePrincipal;
import bindery.tls.Role;
import io.grpc.Context;
import io.grpc.Status;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Identifies the client of an API call and the sources it may feed.
 *
 * @param principal the certificate's principal; empty without TLS, where everything is allowed
 * @param onDenied receives a sentence for each denial
 */
public record ApiCaller(Optional<CertificatePrincipal> principal, Consumer<String> onDenied) {
  public static final ApiCaller ANONYMOUS = new ApiCaller(Optional.empty(), reason -> {});

  private static final Context.Key<ApiCaller> KEY = Context.keyWithDefault("caller", ANONYMOUS);

  /** Returns the caller of the current call; valid until the service method returns. */
  public static ApiCaller current() {
    return KEY.get();
  }

  Context attachTo(Context context) {
    return context.withValue(KEY, this);
  }

  public boolean mayFeedAs(String source) {
    return principal.map(known -> known.mayFeedAs(source)).orElse(true);
  }

  /** Returns the sources that a feeder is restricted to; empty for other callers. */
  public Optional<Set<String>> allowedSources() {
    return principal
        .filter(known -> known.role() == Role.FEEDER)
        .map(CertificatePrincipal::sources);
  }

  /**
   * Logs a denial and returns its status.
   *
   * @param action the action, to follow "is not allowed to"
   * @param expected what would be allowed
   */
  public Status deny(String action, String expected) {
    String reason =
        principal.map(CertificatePrincipal::toString).orElse("an anonymous client")
            + " is not allowed to "
            + action
            + " (expected "
            + expected
            + ")";
    onDenied.accept(reason);
    return Status.PERMISSION_DENIED.withDescription(reason);
  }
}

package bindery.grpc;

import bindery.tls.CertificateAuthenticator;
import bindery.tls.CertificatePrincipal;
import bindery.tls.TlsRefusals;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.net.SocketAddress;
import java.security.cert.CertificateException;
import java.util.Optional;

/**
 * Rejects API calls that the role in the client's certificate does not permit, and makes the {@link
 * ApiCaller} available to the service. An expired certificate cannot start calls, but its open
 * streams continue.
 */
final class AuthorizationInterceptor implements ServerInterceptor {
  private final CertificateAuthenticator authenticator;

  AuthorizationInterceptor(CertificateAuthenticator authenticator) {
    this.authenticator = authenticator;
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    try {
      CertificatePrincipal principal =
          authenticator.authenticate(call.getAttributes().get(Grpc.TRANSPORT_ATTR_SSL_SESSION));
      ApiPermission required = ApiPermission.requiredFor(call.getMethodDescriptor());
      String from = clientAddress(call);
      ApiCaller caller =
          new ApiCaller(Optional.of(principal), reason -> TlsRefusals.log("api", from, reason));
      if (!required.isGrantedTo(principal.role())) {
        return close(
            call,
            caller.deny(
                "call " + call.getMethodDescriptor().getBareMethodName(),
                "a certificate with the role " + required.describeRoles()));
      }
      return Contexts.interceptCall(caller.attachTo(Context.current()), call, headers, next);
    } catch (CertificateException e) {
      TlsRefusals.log("api", clientAddress(call), String.valueOf(e.getMessage()));
      return close(call, Status.UNAUTHENTICATED.withDescription(e.getMessage()));
    }
  }

  private static String clientAddress(ServerCall<?, ?> call) {
    SocketAddress from = call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
    return String.valueOf(from).replaceFirst("^/", "");
  }

  private static <Q, R> ServerCall.Listener<Q> close(ServerCall<Q, R> call, Status status) {
    call.close(status, new Metadata());
    return new ServerCall.Listener<>() {};
  }
}

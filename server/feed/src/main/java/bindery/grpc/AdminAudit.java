package bindery.grpc;

import bindery.tls.CertificatePrincipal;
import bindery.v1.Link;
import com.google.protobuf.Message;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes one line to the {@code bindery.audit} logger for each administrative API call, with its
 * caller, request and outcome. It must run after the {@link AuthorizationInterceptor}, which
 * identifies the caller and logs its own refusals.
 */
final class AdminAudit implements ServerInterceptor {
  private static final Logger LOG = LoggerFactory.getLogger("bindery.audit");
  private static final int LISTED_MAX = 10;
  private static final int TEXT_LENGTH_MAX = 300;

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    if (!ApiPermission.isAdministrative(call.getMethodDescriptor())) {
      return next.startCall(call, headers);
    }
    AuditedCall<Q, R> audited = new AuditedCall<>(call);
    return new SimpleForwardingServerCallListener<>(next.startCall(audited, headers)) {
      @Override
      public void onMessage(Q request) {
        audited.unloggedRequest.set(describe(request));
        super.onMessage(request);
      }

      // A change continues after its caller has disconnected or timed out.
      @Override
      public void onCancel() {
        audited.logOnce("unknown");
        super.onCancel();
      }
    };
  }

  /** Formats a request or one of its fields, in a limited length. A link is only named. */
  private static String describe(Object value) {
    if (value instanceof Link link) {
      return describe(link.getName());
    }
    if (value instanceof Message message) {
      return message.getAllFields().entrySet().stream()
          .map(field -> field.getKey().getName() + ": " + describe(field.getValue()))
          .collect(Collectors.joining(", ", "{", "}"));
    }
    if (value instanceof List<?> list) {
      String end = list.size() > LISTED_MAX ? " and " + (list.size() - LISTED_MAX) + " more]" : "]";
      return list.stream()
          .limit(LISTED_MAX)
          .map(AdminAudit::describe)
          .collect(Collectors.joining(", ", "[", end));
    }
    String text = value.toString();
    return text.length() > TEXT_LENGTH_MAX ? text.substring(0, TEXT_LENGTH_MAX) + "..." : text;
  }

  private static final class AuditedCall<Q, R> extends SimpleForwardingServerCall<Q, R> {
    private final String who =
        ApiCaller.current().principal().map(CertificatePrincipal::toString).orElse("anonymous");
    private final AtomicReference<@Nullable String> unloggedRequest = new AtomicReference<>();

    AuditedCall(ServerCall<Q, R> call) {
      super(call);
    }

    @Override
    public void close(Status status, Metadata trailers) {
      logOnce(status.getCode().name().toLowerCase(Locale.ROOT));
      super.close(status, trailers);
    }

    void logOnce(String outcome) {
      String request = unloggedRequest.getAndSet(null);
      if (request != null) {
        LOG.info(
            "event=admin_call from={} who={} call={} request={} outcome={}",
            AuditFields.clientAddress(this),
            AuditFields.quote(who),
            getMethodDescriptor().getBareMethodName(),
            AuditFields.quote(request),
            outcome);
      }
    }
  }
}

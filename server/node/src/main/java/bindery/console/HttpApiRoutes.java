package bindery.console;

import bindery.http.DeferredPage;
import bindery.http.Page;
import bindery.http.PageRequest;
import bindery.http.PageResponse;
import bindery.lookup.LeaseLookup;
import bindery.lookup.LookupAudit;
import bindery.lookup.LookupCaller;
import bindery.lookup.LookupException;
import bindery.model.VisibleText;
import bindery.v1.FindLeasesRequest;
import bindery.v1.LeaseHistoryRequest;
import bindery.v1.LeasesResponse;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.netty.util.NetUtil;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * Serves the HTTP API that docs/api/openapi.yaml specifies, to senders that {@link ConsoleAccess}
 * allows.
 *
 * <p>A reply is sent only when its lookup has ended, so a failure always has an error status.
 * Closing the connection cancels the lookup. Thread-safe.
 */
final class HttpApiRoutes {
  static final String PREFIX = "/api/";

  private static final String LEASES = PREFIX + "v1/leases";
  private static final String HISTORY = PREFIX + "v1/history";
  private static final int GATEWAY_TIMEOUT = 504;

  private final LeaseLookup lookup;

  HttpApiRoutes(LeaseLookup lookup) {
    this.lookup = lookup;
  }

  Page page(PageRequest request, ConsoleAccess access) {
    AccessDecision decision = access.check(request);
    if (!decision.isAllowed()) {
      LookupAudit.refused(caller(request, decision, () -> false), request.path(), request.query());
      return forbidden(decision);
    }
    Function<LookupCaller, ObjectNode> call;
    try {
      switch (request.path()) {
        case LEASES -> {
          FindLeasesRequest find = HttpApiQuery.parseLeases(request.query());
          call = caller -> HttpApiReplies.leases(find(find, caller));
        }
        case HISTORY -> {
          LeaseHistoryRequest history = HttpApiQuery.parseHistory(request.query());
          call = caller -> HttpApiReplies.history(lookup.history(history, caller));
        }
        default -> {
          return error(
              PageResponse.NOT_FOUND.status(),
              "no_such_path",
              "no such path (expected " + LEASES + " or " + HISTORY + ")");
        }
      }
    } catch (IllegalArgumentException e) {
      return invalid(e);
    }
    return (DeferredPage)
        isClosed -> {
          PageResponse reply = run(call, caller(request, decision, isClosed));
          // A certificate can be revoked during a scan.
          AccessDecision latest = access.check(request);
          return latest.isAllowed() ? reply : forbidden(latest);
        };
  }

  private static LookupCaller caller(
      PageRequest request, AccessDecision decision, BooleanSupplier isCancelled) {
    return new LookupCaller(
        "http-api", decision.sender(), NetUtil.toSocketAddressString(request.peer()), isCancelled);
  }

  private LeasesResponse find(FindLeasesRequest request, LookupCaller caller) {
    LeasesResponse.Builder found = LeasesResponse.newBuilder();
    lookup.find(request, /* waitsForCount= */ true, caller, found::mergeFrom);
    return found.build();
  }

  private static PageResponse run(Function<LookupCaller, ObjectNode> call, LookupCaller caller) {
    try {
      return json(PageResponse.OK, call.apply(caller));
    } catch (LookupException e) {
      String message = String.valueOf(e.getMessage());
      return switch (e.kind()) {
        case INVALID -> invalid(e);
        case UNAVAILABLE, CANCELLED -> error(PageResponse.UNAVAILABLE, "unavailable", message);
        case BUSY -> error(PageResponse.UNAVAILABLE, "busy", message);
        case TIMED_OUT -> error(GATEWAY_TIMEOUT, "timed_out", message);
      };
    }
  }

  private static PageResponse invalid(RuntimeException e) {
    return error(PageResponse.BAD_REQUEST.status(), "invalid", String.valueOf(e.getMessage()));
  }

  private static PageResponse forbidden(AccessDecision decision) {
    return error(
        PageResponse.FORBIDDEN,
        "forbidden",
        decision.denial().orElseThrow() + " For a script, see docs/api/http-api.md.");
  }

  private static PageResponse error(int status, String code, String message) {
    return json(
        status, JsonNodeFactory.instance.objectNode().put("error", code).put("message", message));
  }

  // JSON escaping leaves some characters that terminals interpret.
  private static PageResponse json(int status, ObjectNode body) {
    return new PageResponse(status, "application/json", VisibleText.of(body.toString()) + "\n");
  }
}

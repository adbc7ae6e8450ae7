package bindery.console;

import bindery.http.Page;
import bindery.http.PageRequest;
import bindery.http.PageResponse;
import bindery.http.StreamedPage;
import bindery.lookup.LeaseLookup;
import bindery.lookup.LookupAudit;
import bindery.lookup.LookupCaller;
import bindery.lookup.LookupException;
import bindery.lookup.WholeResult;
import bindery.v1.FindLeasesRequest;
import bindery.v1.LeaseHistoryRequest;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Serves the HTTP API that docs/api/openapi.yaml specifies, to senders that {@link ConsoleAccess}
 * allows.
 *
 * <p>A reply starts only when the whole result is known, so a failed lookup always has an error
 * status. Closing the connection cancels the lookup. Thread-safe.
 */
final class HttpApiRoutes {
  static final String PREFIX = "/api/";

  private static final String LEASES = PREFIX + "v1/leases";
  private static final String HISTORY = PREFIX + "v1/history";
  private static final String JSON = "application/json";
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
    BiConsumer<LookupCaller, Consumer<JsonReply>> call;
    try {
      switch (request.path()) {
        case LEASES -> {
          FindLeasesRequest find = HttpApiQuery.parseLeases(request.query());
          call =
              (caller, out) ->
                  lookup.find(
                      find,
                      /* waitsForCount= */ true,
                      caller,
                      WholeResult.ofLeases(found -> out.accept(HttpApiReplies.leases(found))));
        }
        case HISTORY -> {
          LeaseHistoryRequest history = HttpApiQuery.parseHistory(request.query());
          call =
              (caller, out) ->
                  lookup.history(
                      history,
                      caller,
                      WholeResult.ofHistory(found -> out.accept(HttpApiReplies.history(found))));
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
    return new StreamedPage(
        JSON,
        output -> {
          try {
            call.accept(
                caller(request, decision, output::isClosed),
                reply -> send(reply, access.recheck(request, decision), output));
          } catch (LookupException e) {
            output.fail(failure(e));
          }
        });
  }

  private static LookupCaller caller(
      PageRequest request, AccessDecision decision, BooleanSupplier isCancelled) {
    return new LookupCaller(
        "http-api", decision.sender(), NetUtil.toSocketAddressString(request.peer()), isCancelled);
  }

  private static void send(JsonReply reply, AccessDecision decision, StreamedPage.Output output) {
    if (!decision.isAllowed()) {
      output.fail(forbidden(decision));
      return;
    }
    try {
      reply.writeTo(output.body());
    } catch (IOException e) {
      throw LookupException.cancelled();
    }
  }

  private static PageResponse failure(LookupException e) {
    String message = String.valueOf(e.getMessage());
    return switch (e.kind()) {
      case INVALID -> invalid(e);
      case UNAVAILABLE, CANCELLED -> error(PageResponse.UNAVAILABLE, "unavailable", message);
      case BUSY -> error(PageResponse.UNAVAILABLE, "busy", message);
      case TIMED_OUT -> error(GATEWAY_TIMEOUT, "timed_out", message);
    };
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
    ObjectNode body =
        JsonNodeFactory.instance.objectNode().put("error", code).put("message", message);
    return new PageResponse(status, JSON, JsonReply.text(body) + "\n");
  }
}

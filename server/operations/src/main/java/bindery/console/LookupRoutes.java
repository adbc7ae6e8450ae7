package bindery.console;

import bindery.http.Page;
import bindery.http.PageRequest;
import bindery.http.PageResponse;
import bindery.http.StreamedPage;
import bindery.lookup.LeaseLookup;
import bindery.lookup.LeaseWorkbook;
import bindery.lookup.LookupAudit;
import bindery.lookup.LookupCaller;
import bindery.lookup.LookupException;
import bindery.lookup.WholeResult;
import bindery.v1.FindLeasesRequest;
import bindery.v1.LeaseHistoryRequest;
import bindery.v1.ListRelaysRequest;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.util.NetUtil;

/**
 * Serves the console's lookups under {@value #PREFIX}, to senders that {@link ConsoleAccess}
 * allows.
 *
 * <p>The query parameters are the fields of a request in lookup.proto. Each line of the response is
 * a response message in JSON, or {@code {"error": TEXT}}. If a searched text has a time, the error
 * also has its value as {@code history}, and the time as {@code at}. A spreadsheet follows its
 * result as a last line {@code {"file": BASE64}}, so that the page can show the same rows. Closing
 * the connection cancels the lookup. Thread-safe.
 */
public final class LookupRoutes {
  public static final String PREFIX = "/lookup/";

  private final LeaseLookup lookup;

  private interface Call {
    void run(LookupCaller caller, ResponseLines out);
  }

  public LookupRoutes(LeaseLookup lookup) {
    this.lookup = lookup;
  }

  public Page page(PageRequest request, ConsoleAccess access) {
    AccessDecision decision = access.check(request);
    String principal = decision.sender();
    String peer = NetUtil.toSocketAddressString(request.peer());
    if (!decision.isAllowed()) {
      LookupAudit.refused(
          new LookupCaller("http", principal, peer, () -> false), request.path(), request.query());
      return PageResponse.text(PageResponse.FORBIDDEN, decision.denial().orElseThrow() + "\n");
    }
    Call call;
    try {
      switch (request.path().substring(PREFIX.length())) {
        case "leases" -> {
          FindLeasesRequest find = parse(request, FindLeasesRequest.newBuilder()).build();
          call = (caller, out) -> lookup.find(find, caller, out::send);
        }
        case "leases-spreadsheet" -> {
          FindLeasesRequest find = parse(request, FindLeasesRequest.newBuilder()).build();
          call =
              (caller, out) ->
                  lookup.find(
                      find,
                      caller,
                      WholeResult.ofLeases(
                          found ->
                              out.sendWithFile(
                                  found, file -> LeaseWorkbook.write(file, find, found))));
        }
        case "history" -> {
          LeaseHistoryRequest history = parse(request, LeaseHistoryRequest.newBuilder()).build();
          call = (caller, out) -> lookup.history(history, caller, out::send);
        }
        case "history-spreadsheet" -> {
          LeaseHistoryRequest history = parse(request, LeaseHistoryRequest.newBuilder()).build();
          call =
              (caller, out) ->
                  lookup.history(
                      history,
                      caller,
                      WholeResult.ofHistory(
                          found ->
                              out.sendWithFile(
                                  found, file -> LeaseWorkbook.write(file, history, found))));
        }
        case "relays" -> {
          ListRelaysRequest relays = parse(request, ListRelaysRequest.newBuilder()).build();
          call = (caller, out) -> lookup.listRelays(relays, caller, out::send);
        }
        default -> {
          return PageResponse.NOT_FOUND;
        }
      }
    } catch (InvalidProtocolBufferException | IllegalArgumentException e) {
      return PageResponse.text(
          PageResponse.BAD_REQUEST.status(), "invalid query string: " + e.getMessage() + "\n");
    }
    return new StreamedPage(
        "application/x-ndjson; charset=utf-8",
        output -> {
          ResponseLines lines = new ResponseLines(output, () -> access.recheck(request, decision));
          try {
            String via = request.path().endsWith("-spreadsheet") ? "http-spreadsheet" : "http";
            call.run(new LookupCaller(via, principal, peer, lines::isEnded), lines);
          } catch (LookupException e) {
            lines.fail(e);
          }
        });
  }

  private static <B extends Message.Builder> B parse(PageRequest request, B builder)
      throws InvalidProtocolBufferException {
    ObjectNode fields = JsonNodeFactory.instance.objectNode();
    new QueryStringDecoder(request.query(), /* hasPath= */ false)
        .parameters()
        .forEach(
            (name, values) -> {
              if (values.size() > 1) {
                throw new IllegalArgumentException(name + " is repeated (expected one value)");
              }
              int dot = name.indexOf('.'); // a field of a nested message, such as search.any
              ObjectNode parent = fields;
              if (dot >= 0) {
                String outer = name.substring(0, dot);
                parent =
                    fields.get(outer) instanceof ObjectNode nested
                        ? nested
                        : fields.putObject(outer);
              }
              parent.put(name.substring(dot + 1), values.get(0));
            });
    JsonFormat.parser().merge(fields.toString(), builder);
    return builder;
  }
}

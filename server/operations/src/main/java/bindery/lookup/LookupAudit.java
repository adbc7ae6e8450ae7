package bindery.lookup;

import bindery.grpc.AuditFields;
import bindery.logging.ProcessLog;
import bindery.v1.FindLeasesRequest;
import bindery.v1.LeaseHistoryRequest;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes to the {@code bindery.audit} logger when a lookup starts, so that a killed node leaves a
 * record, and when it ends or is refused.
 *
 * <p>{@code event=lookup by=grpc from=[2001:db8::9]:49152 who="viewer alice" call=find
 * search="value 02:00:00:00:00:01" results=2 ms=412 outcome=complete}
 */
public final class LookupAudit {
  private static final Logger LOG = LoggerFactory.getLogger("bindery.audit");
  private static final Logger RATE_LIMITED_LOG = LoggerFactory.getLogger("bindery.audit.anonymous");

  private LookupAudit() {}

  /**
   * Runs a lookup and logs its start and end.
   *
   * @param search what the caller typed
   * @param results returns the number of results sent, also after a failure
   * @throws LookupException without running the lookup, if its start cannot be logged
   */
  static void run(
      LookupCaller caller, String call, String search, LongSupplier results, Runnable lookup) {
    long startNanos = System.nanoTime();
    if (!ProcessLog.tryLog(
        () -> LOG.info("event=lookup_started {}", fields(caller, call, search)))) {
      throw new LookupException(
          LookupException.Kind.UNAVAILABLE,
          "this node's log is blocked, so it cannot record the lookup; use another node, and check"
              + " the program that reads this node's standard error");
    }
    String outcome = "failed";
    try {
      lookup.run();
      outcome = "complete";
    } catch (LookupException e) {
      outcome = e.kind().name().toLowerCase(Locale.ROOT);
      throw e;
    } finally {
      LOG.info(
          "event=lookup {} results={} ms={} outcome={}",
          fields(caller, call, search),
          results.getAsLong(),
          TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos),
          outcome);
    }
  }

  /**
   * Logs a forbidden request. Without a certificate, the line has a rate limit: any host could
   * repeat it until the journal has discarded the other audit lines.
   */
  public static void refused(LookupCaller caller, String path, String query) {
    Logger log = caller.principal().isEmpty() ? RATE_LIMITED_LOG : LOG;
    log.info(
        ProcessLog.QUERY,
        "event=lookup_refused {} path={} query={}",
        who(caller),
        quote(path),
        quote(query));
  }

  private static String fields(LookupCaller caller, String call, String search) {
    return who(caller) + " call=" + call + " search=" + quote(search);
  }

  private static String who(LookupCaller caller) {
    return "by="
        + caller.via()
        + " from="
        + caller.address()
        + " who="
        + quote(caller.principal().isEmpty() ? "anonymous" : caller.principal());
  }

  static String describe(FindLeasesRequest request) {
    return SearchField.find(request)
        .map(field -> field.label() + " " + IdentifierText.strip(field.get(request)))
        .orElse("");
  }

  static String describe(LeaseHistoryRequest request) {
    return (request.hasSearch()
            ? describe(request.getSearch()).replaceFirst("^any ", "")
            : IdentifierText.strip(request.getAddress()))
        + describeTime("at", request.getAt())
        + describeTime("from", request.getFrom())
        + describeTime("to", request.getTo());
  }

  private static String describeTime(String name, String time) {
    return time.isEmpty() ? "" : " " + name + " " + IdentifierText.strip(time);
  }

  private static String quote(String text) {
    return AuditFields.quote(IdentifierText.shorten(text));
  }
}

package bindery.lookup;

import bindery.model.VisibleText;
import bindery.v1.FindLeasesRequest;
import bindery.v1.LeaseHistoryRequest;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes one line per lookup, successful or not, to the {@code bindery.audit} logger.
 *
 * <p>{@code event=lookup by=grpc from=[2001:db8::9]:49152 who="viewer alice" call=find
 * search="value 02:00:00:00:00:01" results=2 ms=412 outcome=complete}
 */
final class LookupAudit {
  private static final Logger LOG = LoggerFactory.getLogger("bindery.audit");

  private LookupAudit() {}

  /**
   * Runs a lookup and logs it when it ends.
   *
   * @param search what the caller typed
   * @param results returns the number of results sent, also after a failure
   */
  static void run(
      LookupCaller caller, String call, String search, LongSupplier results, Runnable lookup) {
    long startNanos = System.nanoTime();
    String outcome = "failed";
    try {
      lookup.run();
      outcome = "complete";
    } catch (LookupException e) {
      outcome = e.kind().name().toLowerCase(Locale.ROOT);
      throw e;
    } finally {
      LOG.info(
          "event=lookup by={} from={} who={} call={} search={} results={} ms={} outcome={}",
          caller.via(),
          caller.address(),
          quote(caller.principal().isEmpty() ? "anonymous" : caller.principal()),
          call,
          quote(search),
          results.getAsLong(),
          TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNanos),
          outcome);
    }
  }

  static String describe(FindLeasesRequest request) {
    return switch (request.getKeyCase()) {
      case VALUE -> "value " + IdentifierText.strip(request.getValue());
      case REMOTE_ID -> "remote-id " + IdentifierText.strip(request.getRemoteId());
      case INTERFACE_ID -> "interface-id " + IdentifierText.strip(request.getInterfaceId());
      case SUBSCRIBER_ID -> "subscriber-id " + IdentifierText.strip(request.getSubscriberId());
      case HOSTNAME -> "hostname " + IdentifierText.strip(request.getHostname());
      case ANY -> "any " + IdentifierText.strip(request.getAny());
      case KEY_NOT_SET -> "";
    };
  }

  static String describe(LeaseHistoryRequest request) {
    return IdentifierText.strip(request.getAddress())
        + describeTime("at", request.getAt())
        + describeTime("from", request.getFrom())
        + describeTime("to", request.getTo());
  }

  private static String describeTime(String name, String time) {
    return time.isEmpty() ? "" : " " + name + " " + IdentifierText.strip(time);
  }

  // The caller's text must not be able to forge fields or lines.
  private static String quote(String text) {
    String shortened = IdentifierText.shorten(text);
    return '"' + VisibleText.of(shortened.replace("\\", "\\\\").replace("\"", "\\\"")) + '"';
  }
}

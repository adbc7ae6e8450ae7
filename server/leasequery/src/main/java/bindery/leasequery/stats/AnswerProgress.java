package bindery.leasequery.stats;

import bindery.store.scan.BindingSelector;
import java.util.Optional;

/**
 * Describes the progress of one running TCP answer for the status page.
 *
 * @param from the requestor's address and port
 * @param query the query's type, key and link, as in the audit log
 * @param elapsedNanos time since the query arrived
 * @param bytesSent bytes that the socket has accepted
 * @param bindings bindings written to pages; at most three pages ahead of the socket
 * @param selector selects the bindings if the answer returns all live ones that match; empty
 *     otherwise, or if not yet known
 */
public record AnswerProgress(
    String from,
    String query,
    long elapsedNanos,
    long bytesSent,
    long bindings,
    Optional<BindingSelector> selector) {}

/**
 * A bulk leasequery requestor (RFC 5460, section 6) that streams each answer to the caller.
 *
 * <p>Most programs use {@link bindery.client.Requestor}. It sends any number of queries to the
 * first server that can answer, and reconnects and retries. Its {@code fetch} method throws unless
 * every answer is complete.
 *
 * <p>{@link bindery.client.LeasequeryClient} is a single connection. It passes each client's data
 * to an {@link bindery.client.AnswerReceiver}, and reports in a {@link bindery.client.QueryResult}
 * whether the answer was complete. Nothing is buffered, so memory use does not grow with the
 * answer.
 */
@NullMarked
package bindery.client;

import org.jspecify.annotations.NullMarked;

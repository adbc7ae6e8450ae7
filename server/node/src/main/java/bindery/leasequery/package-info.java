/**
 * The Netty listeners for bulk and active leasequery over TCP (RFC 5460, RFC 7653) and leasequery
 * over UDP (RFC 5007).
 *
 * <p>{@code LeasequeryServer} accepts connections. {@code ConnectionHandler} reads a frame only
 * when it can work on the query. {@code AnswerPump} writes the answer one page at a time; scan
 * threads fill the pages, never an event loop. {@code UdpQueryHandler} answers UDP queries.
 */
@NullMarked
package bindery.leasequery;

import org.jspecify.annotations.NullMarked;

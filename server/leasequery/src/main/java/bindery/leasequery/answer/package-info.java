/** Streams an answer to a socket. Scan threads fill its pages, never an event loop. */
@NullMarked
package bindery.leasequery.answer;

import org.jspecify.annotations.NullMarked;

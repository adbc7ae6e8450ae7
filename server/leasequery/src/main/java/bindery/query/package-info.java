/**
 * Evaluates leasequeries against a store snapshot. Has no network code.
 *
 * <p>A query first passes {@code ReadGate}, which proves that this node has applied every
 * acknowledged update. {@code QueryPlanner} then turns it into a scan or a refusal, and {@code
 * Answer} fills pages with whole messages. {@code ChangeDispatcher} routes later changes to active
 * leasequeries.
 */
@NullMarked
package bindery.query;

import org.jspecify.annotations.NullMarked;

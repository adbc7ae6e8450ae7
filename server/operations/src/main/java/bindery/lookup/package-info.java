/**
 * Answers operators' questions about leases and relays. {@link bindery.lookup.LeaseLookup} has the
 * logic, which the gRPC service {@link bindery.lookup.LookupService} and the console share.
 */
@NullMarked
package bindery.lookup;

import org.jspecify.annotations.NullMarked;

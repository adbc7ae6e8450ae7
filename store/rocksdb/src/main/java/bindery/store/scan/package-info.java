/** Reads bindings from a snapshot, for leasequery answers and for operators' searches. */
@NullMarked
package bindery.store.scan;

import org.jspecify.annotations.NullMarked;

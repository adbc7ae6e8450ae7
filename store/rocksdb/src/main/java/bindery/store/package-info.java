/**
 * The state machine: bindings and their indexes in RocksDB, with atomic writes and snapshot reads.
 * Only this package tree uses RocksDB.
 *
 * <p>One thread applies log entries in order to {@code BindingStore}. Any thread may pin a {@code
 * StoreView} and scan it with a {@code BindingSelector}. The store never reads a clock, a random
 * source or the node's configuration: time comes from the log entry.
 */
@NullMarked
package bindery.store;

import org.jspecify.annotations.NullMarked;

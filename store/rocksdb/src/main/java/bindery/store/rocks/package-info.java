/** Opens, reads, writes and checkpoints the RocksDB database. */
@NullMarked
package bindery.store.rocks;

import org.jspecify.annotations.NullMarked;

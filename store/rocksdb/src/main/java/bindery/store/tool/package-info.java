/** Operations on a whole store: verification, hashing, compaction, salvage and restore. */
@NullMarked
package bindery.store.tool;

import org.jspecify.annotations.NullMarked;

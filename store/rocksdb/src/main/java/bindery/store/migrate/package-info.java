/**
 * Converts a store of levels 1 to 10, which releases before 0.9.0 created, to level 11. This is the
 * only package that knows those levels. Start with {@link bindery.store.migrate.StoreMigration}.
 */
@NullMarked
package bindery.store.migrate;

import org.jspecify.annotations.NullMarked;

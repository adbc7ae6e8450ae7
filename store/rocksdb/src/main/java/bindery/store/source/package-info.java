/**
 * The state of sources and their feeders while one log entry is applied: sessions, lease counts,
 * resync marks and pending jobs.
 */
@NullMarked
package bindery.store.source;

import org.jspecify.annotations.NullMarked;

/** Records which client held a lease, and where, after the lease has moved or ended. */
@NullMarked
package bindery.store.history;

import org.jspecify.annotations.NullMarked;

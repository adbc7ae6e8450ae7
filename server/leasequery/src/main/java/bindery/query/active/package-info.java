/** Answers active leasequeries: the catch-up, and then each change and expiry. */
@NullMarked
package bindery.query.active;

import org.jspecify.annotations.NullMarked;

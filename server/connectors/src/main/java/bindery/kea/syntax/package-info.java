/** Parses the notations that Kea's leases and its configuration share. */
@NullMarked
package bindery.kea.syntax;

import org.jspecify.annotations.NullMarked;

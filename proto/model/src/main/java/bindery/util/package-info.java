/**
 * The few helpers that the requestor library shares with Bindery's programs. They need only the
 * JDK, and are not part of the public API.
 */
@NullMarked
package bindery.util;

import org.jspecify.annotations.NullMarked;

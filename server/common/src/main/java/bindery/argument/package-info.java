/** Options and value converters that several commands share. */
@NullMarked
package bindery.argument;

import org.jspecify.annotations.NullMarked;

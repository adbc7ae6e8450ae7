/** Assembles a running node. {@code Node} starts the parts in order and stops them in reverse. */
@NullMarked
package bindery.node;

import org.jspecify.annotations.NullMarked;

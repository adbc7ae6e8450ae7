/**
 * Small internal building blocks that depend only on the JDK, such as atomic file replacement. Not
 * part of the public API.
 */
@NullMarked
package bindery.base;

import org.jspecify.annotations.NullMarked;

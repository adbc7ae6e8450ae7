/**
 * Small building blocks that the store and Bindery's programs share, such as atomic file
 * replacement. They need only the JDK. The requestor library does not use them.
 */
@NullMarked
package bindery.base;

import org.jspecify.annotations.NullMarked;

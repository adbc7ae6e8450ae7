/** Validates feed items, and converts them and their results between the API and the log. */
@NullMarked
package bindery.feed.item;

import org.jspecify.annotations.NullMarked;

/** Validates, authorizes and proposes changes of links. */
@NullMarked
package bindery.feed.link;

import org.jspecify.annotations.NullMarked;

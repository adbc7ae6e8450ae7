/** The {@code bindery feed} commands. */
@NullMarked
package bindery.cli.feed;

import org.jspecify.annotations.NullMarked;

/** The {@code bindery query} commands. */
@NullMarked
package bindery.cli.query;

import org.jspecify.annotations.NullMarked;

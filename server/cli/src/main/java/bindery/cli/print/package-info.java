/** The output formats of {@code bindery query}. */
@NullMarked
package bindery.cli.print;

import org.jspecify.annotations.NullMarked;

/** The output formats of {@code bindery query}, and the option that selects table or JSON. */
@NullMarked
package bindery.cli.print;

import org.jspecify.annotations.NullMarked;

/** The {@code bindery routes} command and the standalone {@code bindery-routes} program. */
@NullMarked
package bindery.routes.command;

import org.jspecify.annotations.NullMarked;

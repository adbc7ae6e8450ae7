/** Runs a whole deployment for hours or days, and checks its answers, warnings and resources. */
@NullMarked
package bindery.deploy.soak;

import org.jspecify.annotations.NullMarked;

/** Reads the host's interfaces, and reads and changes the kernel's routes. */
@NullMarked
package bindery.routes.kernel;

import org.jspecify.annotations.NullMarked;

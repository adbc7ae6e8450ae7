/** Configures and runs real Kea servers and their lease databases. */
@NullMarked
package bindery.deploy.testbed.kea;

import org.jspecify.annotations.NullMarked;

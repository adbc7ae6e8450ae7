/** Configures and runs real Kea servers. */
@NullMarked
package bindery.deploy.testbed.kea;

import org.jspecify.annotations.NullMarked;

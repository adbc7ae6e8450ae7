/** Plays the routers that send leasequeries and install routes. */
@NullMarked
package bindery.deploy.testbed.router;

import org.jspecify.annotations.NullMarked;

/** Configures, starts and stops the nodes of a cluster. */
@NullMarked
package bindery.deploy.testbed.cluster;

import org.jspecify.annotations.NullMarked;

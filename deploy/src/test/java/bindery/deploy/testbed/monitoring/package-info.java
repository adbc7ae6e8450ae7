/** Runs Prometheus and a browser against the nodes. */
@NullMarked
package bindery.deploy.testbed.monitoring;

import org.jspecify.annotations.NullMarked;

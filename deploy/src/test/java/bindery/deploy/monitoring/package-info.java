/** Tests the health checks, the console and the alerts. */
@NullMarked
package bindery.deploy.monitoring;

import org.jspecify.annotations.NullMarked;

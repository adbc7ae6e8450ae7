/** Simulates the hosts, links and proxies between the processes of a test. */
@NullMarked
package bindery.deploy.testbed.network;

import org.jspecify.annotations.NullMarked;

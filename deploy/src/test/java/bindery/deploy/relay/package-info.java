/**
 * Tests the kernel routes of a Linux relay with real packets. {@link
 * bindery.deploy.relay.RelayTestNetwork} runs three nodes, and puts an outside host, the relay and
 * a client behind it in separate network namespaces.
 */
@NullMarked
package bindery.deploy.relay;

import org.jspecify.annotations.NullMarked;

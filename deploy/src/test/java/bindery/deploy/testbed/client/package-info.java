/**
 * Simulates DHCPv6 clients and the relays that forward their messages, without any production code.
 */
@NullMarked
package bindery.deploy.testbed.client;

import org.jspecify.annotations.NullMarked;

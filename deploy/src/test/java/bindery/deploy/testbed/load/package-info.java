/**
 * Generates a seeded mix of DHCPv6 exchanges from many clients, and describes the network that they
 * are in.
 */
@NullMarked
package bindery.deploy.testbed.load;

import org.jspecify.annotations.NullMarked;

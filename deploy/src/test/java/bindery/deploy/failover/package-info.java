/** Tests that relays keep getting answers while nodes fail. */
@NullMarked
package bindery.deploy.failover;

import org.jspecify.annotations.NullMarked;

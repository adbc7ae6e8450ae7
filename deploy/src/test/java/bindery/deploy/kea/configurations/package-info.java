/** Tests answers and routes with generated subnets, relays and changes of the configuration. */
@NullMarked
package bindery.deploy.kea.configurations;

import org.jspecify.annotations.NullMarked;

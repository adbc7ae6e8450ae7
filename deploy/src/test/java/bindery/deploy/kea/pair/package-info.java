/** Tests Kea's HA pairs in each version, mode and lease backend, under partitions and crashes. */
@NullMarked
package bindery.deploy.kea.pair;

import org.jspecify.annotations.NullMarked;

/** Imports the subnets of Kea's configuration into the cluster as links. */
@NullMarked
package bindery.kea.link;

import org.jspecify.annotations.NullMarked;

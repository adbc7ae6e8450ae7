/**
 * Provides the fixtures that all system tests share. The sub-packages run the cluster, the feeders,
 * Kea, DHCP clients, routers and the network. This package installs the packaged program and reads
 * the commands in the manual.
 */
@NullMarked
package bindery.deploy.testbed;

import org.jspecify.annotations.NullMarked;

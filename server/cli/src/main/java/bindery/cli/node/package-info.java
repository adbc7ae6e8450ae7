/**
 * The commands that run a node, or work on a snapshot or a stopped node's data directory. {@code
 * KeaHaPlugin} connects Kea's HA connector to a node.
 */
@NullMarked
package bindery.cli.node;

import org.jspecify.annotations.NullMarked;

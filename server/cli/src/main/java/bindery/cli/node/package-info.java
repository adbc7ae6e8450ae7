/** The commands that run a node, or work on a snapshot or a stopped node's data directory. */
@NullMarked
package bindery.cli.node;

import org.jspecify.annotations.NullMarked;

/**
 * Declares, reads and validates a node's settings.
 *
 * <p>{@code NodeSettings} declares each setting once. {@code ConfigValues} takes values from flags,
 * environment, file and defaults, and reports all problems together.
 */
@NullMarked
package bindery.node.config;

import org.jspecify.annotations.NullMarked;

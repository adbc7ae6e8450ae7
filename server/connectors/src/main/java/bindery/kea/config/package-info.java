/** Reads Kea's configuration from its file or its control socket, and follows its changes. */
@NullMarked
package bindery.kea.config;

import org.jspecify.annotations.NullMarked;

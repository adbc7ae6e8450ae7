/**
 * Reads Kea's lease files, configuration and control socket.
 *
 * <p>{@code KeaLeaseFileReader} converts lease files to exchanges in constant memory. {@code
 * KeaTailerFactory} feeds rows as Kea appends them, across lease file cleanups. {@code
 * KeaConfigMonitor} follows Kea's configuration, and {@code KeaChecker} checks it. {@code
 * KeaConfigReader} converts subnets to links, and {@code LinkImporter} merges them into the
 * cluster's links.
 */
@NullMarked
package bindery.kea;

import org.jspecify.annotations.NullMarked;

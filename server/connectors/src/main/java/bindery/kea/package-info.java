/**
 * Reads Kea's lease files, configuration and control socket.
 *
 * <p>{@code KeaLeaseFileReader} converts lease files to exchanges in constant memory. {@code
 * KeaCsvFeeder} feeds rows as Kea appends them, across lease file cleanups. {@code
 * KeaConfigMonitor} follows Kea's configuration, and {@code KeaChecker} checks it. {@code
 * KeaConfigReader} converts subnets to links, and {@code LinkImporter} merges them into the
 * cluster's links.
 *
 * <p>{@code KeaConfigMonitor} reads the configuration once for the checks and the links, from the
 * running server if it can. It also supplies the binding variables with which {@code
 * RelayVariables} corrects each lease's relay data.
 *
 * <p>The Kea feeders check each {@code KeaRequirement}, and the store keeps their findings. {@code
 * HaTlsChecks} compares Kea's TLS settings and certificates with the feeder's, without a
 * connection.
 */
@NullMarked
package bindery.kea;

import org.jspecify.annotations.NullMarked;

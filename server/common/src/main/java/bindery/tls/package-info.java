/**
 * Loads PEM certificates and keys, reloads them when they change, and authenticates peers.
 *
 * <p>{@code ReloadingTls} supplies the key and trust managers for gRPC, Ratis and Netty. {@code
 * CertificatePrincipal} is the identity and role in a certificate.
 */
@NullMarked
package bindery.tls;

import org.jspecify.annotations.NullMarked;

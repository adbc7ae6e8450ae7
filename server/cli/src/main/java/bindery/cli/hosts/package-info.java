/**
 * Implements {@code bindery hosts}, which turns one description of a cluster into an archive for
 * each host.
 *
 * <p>A host runs one or more {@link bindery.cli.hosts.Program}s. Each reads its part of the
 * description, and has a certificate and configuration files. The archives depend only on the
 * description and the CA directory. The previous archives are read only to report what has changed.
 */
@NullMarked
package bindery.cli.hosts;

import org.jspecify.annotations.NullMarked;

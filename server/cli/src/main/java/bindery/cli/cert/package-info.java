/**
 * The {@code bindery cert} commands: a small private CA for one cluster. Only this package uses
 * Bouncy Castle, because the JDK has no public API to sign certificates.
 */
@NullMarked
package bindery.cli.cert;

import org.jspecify.annotations.NullMarked;

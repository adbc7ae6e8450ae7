/**
 * Immutable DHCPv6 value types and their limits. Depends only on the JDK.
 *
 * <p>{@link bindery.model.Duid} identifies a client or a relay, {@link bindery.model.LeaseKey} an
 * address or a delegated prefix, and {@link bindery.model.RemoteId} a subscriber line. {@link
 * bindery.model.DhcpTime} converts timestamps. Constructors validate their arguments, so every
 * instance is valid.
 */
@NullMarked
package bindery.model;

import org.jspecify.annotations.NullMarked;

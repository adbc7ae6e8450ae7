/**
 * Encodes and decodes DHCPv6 leasequery messages. Every read is bounds-checked, and nothing here
 * does I/O or reads a clock.
 *
 * <p>A server uses {@link bindery.wire.QueryDecoder}, which turns one frame into an {@link
 * bindery.wire.Incoming} (a {@link bindery.wire.LeaseQuery}, a refusal or a drop), and {@link
 * bindery.wire.ReplyEncoder}, which writes the frames of an answer into a reused buffer. A
 * requestor uses {@link bindery.wire.QueryEncoder} and {@link bindery.wire.ReplyDecoder}, which
 * returns a {@link bindery.wire.ServerMessage} for each frame.
 */
@NullMarked
package bindery.wire;

import org.jspecify.annotations.NullMarked;

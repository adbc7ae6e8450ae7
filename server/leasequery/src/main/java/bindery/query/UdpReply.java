package bindery.query;

import bindery.wire.Status;

/**
 * Holds the encoded reply to one UDP leasequery and its outcome.
 *
 * @param message a LEASEQUERY-REPLY without a size prefix; must not be modified
 * @param result ANSWERED, EMPTY, REFUSED, or TERMINATED if the query can be retried
 * @param status Success if the reply has none
 * @param bindings 0 or 1
 * @param omittedLinks the client's links that are omitted because no address resolves to them
 * @param revision of the snapshot; -1 if there was none
 */
@SuppressWarnings("ArrayRecordComponent") // built once, sent once
public record UdpReply(
    byte[] message,
    Answer.Result result,
    Status status,
    int bindings,
    int omittedLinks,
    long revision) {}

package bindery.client;

import bindery.client.QueryResult.Outcome;
import bindery.wire.ClientData;
import bindery.wire.LeaseQuery;
import bindery.wire.ServerMessage;
import bindery.wire.Status;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Tracks the answer to one sent query through REPLY, DATA and DONE, and determines its result. Not
 * thread-safe.
 */
final class OutstandingQuery {
  private final LeaseQuery query;
  private final int size;
  private final AnswerReceiver receiver;
  private boolean replied;
  private long clientDataCount;
  private OptionalLong baseTime = OptionalLong.empty();
  private Optional<String> firstError = Optional.empty();

  /**
   * Starts waiting for the REPLY.
   *
   * @param size the size of the query's frame in bytes
   */
  OutstandingQuery(LeaseQuery query, int size, AnswerReceiver receiver) {
    this.query = query;
    this.size = size;
    this.receiver = receiver;
  }

  LeaseQuery query() {
    return query;
  }

  int size() {
    return size;
  }

  /**
   * Handles one message of the answer.
   *
   * @return the result, if this message ends the answer
   */
  Optional<QueryResult> accept(ServerMessage message) {
    if (message instanceof ServerMessage.Data data) {
      acceptData(data.baseTime(), data.clientData());
      return Optional.empty();
    }
    if (message instanceof ServerMessage.Reply reply) {
      return acceptReply(reply);
    }
    if (message instanceof ServerMessage.Done done) {
      recordBaseTime(done.baseTime());
      return Optional.of(resultOf(done));
    }
    recordError(((ServerMessage.Discarded) message).reason());
    return Optional.empty();
  }

  private Optional<QueryResult> acceptReply(ServerMessage.Reply reply) {
    if (replied) { // S-32
      recordError("the server sent a second LEASEQUERY-REPLY (expected one)");
      return Optional.empty();
    }
    replied = true;
    recordBaseTime(reply.baseTime());
    reply.fault().ifPresent(this::recordError);
    if (!reply.status().isSuccess()) {
      return Optional.of(result(Outcome.REFUSED, reply.status(), ""));
    }
    if (reply.endsAnswer()) {
      return Optional.of(endedWith(Outcome.NOTHING_FOUND, reply.status()));
    }
    reply.clientData().ifPresent(this::deliver);
    return Optional.empty();
  }

  private void acceptData(OptionalLong time, ClientData data) {
    if (!replied) { // S-35
      recordError("the server sent LEASEQUERY-DATA before a valid LEASEQUERY-REPLY");
      return;
    }
    recordBaseTime(time);
    deliver(data);
  }

  private void deliver(ClientData data) {
    clientDataCount++;
    receiver.clientData(query, baseTime, data);
  }

  private QueryResult resultOf(ServerMessage.Done done) {
    if (!replied) {
      recordError("the server sent LEASEQUERY-DONE before a valid LEASEQUERY-REPLY");
    }
    if (!done.status().isSuccess()) {
      return result(
          Outcome.INCOMPLETE,
          done.status(),
          "the server ended the answer early with status " + done.status());
    }
    return endedWith(Outcome.COMPLETE, done.status());
  }

  /** An answer that ended with success is still incomplete if one of its messages was unusable. */
  private QueryResult endedWith(Outcome outcome, Status status) {
    return firstError
        .map(
            reason ->
                result(
                    Outcome.INCOMPLETE,
                    status,
                    "the answer contained an invalid message: " + reason))
        .orElseGet(() -> result(outcome, status, ""));
  }

  /** Returns the result for when no more messages can arrive. */
  QueryResult abort(String reason) {
    String suffix = firstError.map(first -> "; earlier error: " + first).orElse("");
    return result(Outcome.INCOMPLETE, Status.SUCCESS, reason + suffix);
  }

  private QueryResult result(Outcome outcome, Status status, String reason) {
    return new QueryResult(outcome, status, reason, baseTime, clientDataCount);
  }

  private void recordBaseTime(OptionalLong time) {
    if (time.isPresent()) {
      baseTime = time;
    }
  }

  /** Keeps only the first error, since later ones are often its consequences. */
  private void recordError(String reason) {
    if (firstError.isEmpty()) {
      firstError = Optional.of(reason);
    }
  }
}

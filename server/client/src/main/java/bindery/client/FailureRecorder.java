package bindery.client;

import bindery.model.HostPort;
import bindery.wire.ClientData;
import bindery.wire.LeaseQuery;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** Forwards every call to another receiver, and records the first query that fails. */
final class FailureRecorder implements AnswerReceiver {
  private final AnswerReceiver receiver;
  private @Nullable QueryFailedException failure;

  FailureRecorder(AnswerReceiver receiver) {
    this.receiver = receiver;
  }

  @Override
  public void clientData(LeaseQuery query, OptionalLong baseTime, ClientData data) {
    receiver.clientData(query, baseTime, data);
  }

  @Override
  public boolean restarts(LeaseQuery query) {
    return receiver.restarts(query);
  }

  @Override
  public void ended(LeaseQuery query, QueryResult result, Optional<HostPort> server) {
    if (failure == null && !result.isComplete()) {
      failure = new QueryFailedException(query, result, server);
    }
    receiver.ended(query, result, server);
  }

  @Override
  public void retrying(String reason, Duration wait) {
    receiver.retrying(reason, wait);
  }

  void throwIfFailed() throws QueryFailedException {
    if (failure != null) {
      throw failure;
    }
  }
}

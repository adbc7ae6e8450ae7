package bindery.query;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.model.DhcpTime;
import bindery.model.Duid;
import bindery.model.LeaseKey;
import bindery.query.active.ActiveAnswer;
import bindery.query.active.ActiveAnswerService;
import bindery.store.ReadPoint;
import bindery.wire.ActiveQuery;
import bindery.wire.ClientData;
import bindery.wire.LeaseOption;
import bindery.wire.LeaseQuery;
import bindery.wire.MalformedMessageException;
import bindery.wire.ReplyDecoder;
import bindery.wire.ServerMessage;
import bindery.wire.Status;
import bindery.wire.StatusCode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a requestor's copy of one query's answer from a bulk answer and active messages (RFC 7653
 * 8.4.1). The test decides when it reads a page and when it disconnects.
 */
public final class RequestorMirror {
  /** The answer factories of one node. */
  public record Node(AnswerFactory bulk, ActiveAnswerService active) {
    public static Node on(QueryStoreFixture store) {
      ReadGate gate =
          new ReadGate(
              store::barrier, ReadMode.LINEARIZABLE, store::view, Runnable::run, () -> 0, () -> 0);
      AnswerFactory bulk =
          new AnswerFactory(
              gate, store::view, Runnable::run, () -> 0, Duration.ZERO, Set.of(), failure -> {});
      assertThat(bulk.loadServerId()).isPresent();
      return new Node(
          bulk,
          new ActiveAnswerService(bulk, store::view, store.changes(), Set.of(), f -> {}, () -> 0));
    }
  }

  /** The requestor's view of a lease; the end is in seconds since 2000. */
  record MirroredLease(Duid client, long end, String relayData) {}

  private final LeaseQuery query;
  private final QueryScope scope;
  private final byte[] page = new byte[Answer.PAGE_BYTES_MIN];
  private final Map<LeaseKey, MirroredLease> leases = new TreeMap<>();
  private final List<String> dataMissingReasons = new ArrayList<>();
  private OptionalLong baseTime = OptionalLong.empty();
  private @Nullable ActiveAnswer stream;
  private boolean isCaughtUp;
  private String endReason = "the link configuration has changed";

  RequestorMirror(LeaseQuery query, QueryScope scope) {
    this.query = query;
    this.scope = scope;
  }

  /** Sets the only reason for which the node may end the subscription. */
  void expectEnd(String reason) {
    endReason = reason;
  }

  /** Returns the reason of each DataMissing so far. */
  List<String> dataMissingReasons() {
    return dataMissingReasons;
  }

  /** Returns the leases that are live at that time, in seconds since 2000. */
  Map<LeaseKey, MirroredLease> leases(long now) {
    Map<LeaseKey, MirroredLease> live = new TreeMap<>(leases);
    live.values().removeIf(known -> known.end() <= now);
    return live;
  }

  /** Returns a fresh bulk answer; empty if the node refuses the query. */
  Optional<Map<LeaseKey, MirroredLease>> freshAnswer(Node node, long now) {
    RequestorMirror fresh = new RequestorMirror(query, scope);
    return fresh.load(node) ? Optional.of(fresh.leases(now)) : Optional.empty();
  }

  private boolean load(Node node) {
    List<ServerMessage> messages = new ArrayList<>();
    try (Answer answer = node.bulk().start(query, scope, new ReadPoint(0, 0, 0))) {
      while (!answer.hasEnded()) {
        messages.addAll(decode(answer.fill(page)));
      }
      if (!answer.status().isSuccess()) {
        return false;
      }
    }
    leases.clear();
    baseTime = ((ServerMessage.Reply) messages.get(0)).baseTime();
    for (ServerMessage message : messages) {
      if (message instanceof ServerMessage.Reply reply) {
        reply.clientData().ifPresent(data -> apply(data, baseTime));
      } else if (message instanceof ServerMessage.Data data) {
        apply(data.clientData(), baseTime);
      }
    }
    return true;
  }

  /**
   * Connects if necessary, and reads one page.
   *
   * @return true if the mirror has every change up to that time, or the node refuses the query
   */
  boolean read(Node node, long now) {
    if (stream == null) {
      if (baseTime.isEmpty() && !load(node)) {
        return true;
      }
      isCaughtUp = false;
      stream = node.active().start(ActiveQuery.of(query).since(baseTime), scope, () -> {});
    }
    ActiveAnswer answer = stream;
    answer.keepAlive();
    for (ServerMessage message : decode(answer.fill(page))) {
      if (!apply(message)) {
        disconnect();
        return answer.isRefused();
      }
    }
    return isCaughtUp && !answer.hasMore() && baseTime.orElseThrow() >= now;
  }

  private boolean apply(ServerMessage message) {
    if (message instanceof ServerMessage.Data data) {
      apply(data.clientData(), data.baseTime());
      return apply(Status.SUCCESS, data.baseTime());
    } else if (message instanceof ServerMessage.Notice notice) {
      return apply(notice.status(), notice.baseTime());
    } else if (message instanceof ServerMessage.Reply reply) {
      return apply(reply.status(), reply.baseTime());
    }
    ServerMessage.Done done = (ServerMessage.Done) message;
    assertThat(done.status().text()).contains(endReason);
    return apply(done.status(), done.baseTime());
  }

  private boolean apply(Status status, OptionalLong time) {
    if (status.code().equals(StatusCode.DATA_MISSING)) {
      dataMissingReasons.add(status.text());
      baseTime = OptionalLong.empty();
      return false;
    }
    boolean isComplete = status.code().equals(StatusCode.CATCH_UP_COMPLETE);
    isCaughtUp |= isComplete;
    baseTime = isCaughtUp ? time : baseTime;
    return status.isSuccess() || isComplete;
  }

  private void apply(ClientData data, OptionalLong time) {
    for (LeaseOption lease : data.leases()) {
      MirroredLease known = leases.get(lease.key());
      if (lease.validLifetime() > 0) {
        long end = DhcpTime.end(time.orElseThrow(), lease.validLifetime());
        String relayData = data.relayData().map(Objects::toString).orElse("");
        leases.put(lease.key(), new MirroredLease(data.client(), end, relayData));
      } else if (known != null && known.client().equals(data.client())) {
        leases.remove(lease.key());
      }
    }
  }

  private List<ServerMessage> decode(int size) {
    return decode(page, size, query.requestor());
  }

  static List<ServerMessage> decode(byte[] page, int size, Duid requestor) {
    List<ServerMessage> messages = new ArrayList<>();
    int at = 0;
    while (at < size) {
      int length = (page[at] & 0xff) << 8 | (page[at + 1] & 0xff);
      try {
        messages.add(ReplyDecoder.decodeActive(page, at + 2, length, requestor));
      } catch (MalformedMessageException e) {
        throw new AssertionError(e);
      }
      at += 2 + length;
    }
    return messages;
  }

  void disconnect() {
    if (stream != null) {
      stream.close();
      stream = null;
    }
  }

  @Override
  public String toString() {
    return query.words() + " " + scope.links();
  }
}

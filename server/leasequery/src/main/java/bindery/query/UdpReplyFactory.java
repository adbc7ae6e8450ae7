package bindery.query;

import bindery.log.v1.Link;
import bindery.model.Ipv6Address;
import bindery.store.ReadPoint;
import bindery.store.model.StoreException;
import bindery.wire.Frame;
import bindery.wire.Incoming;
import bindery.wire.LeaseQuery;
import bindery.wire.QueryKey;
import bindery.wire.ReplyEncoder;
import bindery.wire.Status;
import bindery.wire.StatusCode;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Builds the reply to a UDP leasequery (RFC 5007 4.4.1): a single message about at most one client
 * on one link.
 *
 * <ul>
 *   <li>If the query names no link and the client has bindings on several, the reply has
 *       LQ_CLIENT_LINK with one address per link for follow-up queries (U-05, U-06). A link without
 *       a usable global address is omitted.
 *   <li>If the client has leases on several lines of the link, the reply has them all, and no relay
 *       data.
 *   <li>A reply that is too large is sent without relay data. If it is still too large, the status
 *       is UnspecFail (U-13).
 *   <li>QueryTerminated applies only to connections, so it becomes UnspecFail (U-14).
 * </ul>
 *
 * <p>Thread-safe. No snapshot stays pinned after a method returns.
 */
public final class UdpReplyFactory {
  /** The smallest allowed reply size limit; any reply with a status fits. */
  public static final int REPLY_SIZE_LIMIT_MIN = ReplyEncoder.STATUS_FRAME_SIZE_MAX;

  /** Starts and fills answers. A failure either becomes the answer's status or is thrown. */
  interface AnswerSource {
    Answer start(LeaseQuery query, QueryScope scope);

    int fill(Answer answer, byte[] page);
  }

  /** Reads from the disk if necessary, and turns each failure into an error status. */
  private record BlockingSource(AnswerFactory answers, ReadPoint point) implements AnswerSource {
    @Override
    public Answer start(LeaseQuery query, QueryScope scope) {
      return answers.start(query, scope, point);
    }

    @Override
    public int fill(Answer answer, byte[] page) {
      return answer.fill(page);
    }
  }

  private final AnswerFactory answers;

  public UdpReplyFactory(AnswerFactory answers) {
    this.answers = answers;
  }

  /**
   * Builds the reply to an admitted query. Blocks on the store.
   *
   * @param page scratch buffer of {@link Answer#PAGE_BYTES_MIN} bytes plus space for a DONE
   * @param maxSize the reply size limit in bytes, at least {@link #REPLY_SIZE_LIMIT_MIN}
   */
  public UdpReply answer(
      LeaseQuery query, QueryScope scope, ReadPoint point, byte[] page, int maxSize) {
    return answer(query, scope, new BlockingSource(answers, point), page, maxSize);
  }

  /** Builds the reply from the answers of the source. */
  UdpReply answer(
      LeaseQuery query, QueryScope scope, AnswerSource source, byte[] page, int maxSize) {
    try (Answer answer = source.start(query, scope)) {
      ClientLinks links = links(query, answer);
      Optional<Link> nearestLink = Optional.empty();
      if (links.hasMultiple() && query.linkAddress().isUnspecified()) {
        return clientLinks(query, links, answer.revision(), page, maxSize);
      }
      if (links.hasMultiple()) {
        nearestLink = links.nearest(query.linkAddress());
      }
      if (nearestLink.isPresent()) {
        return answer(
            query, scope.restrictToLink(nearestLink.get().getName()), source, page, maxSize);
      }
      return asSingleMessage(source, answer, query, page)
          .filter(reply -> reply.message().length <= maxSize)
          .orElseGet(() -> shrinkOrRefuse(query, scope, source, page, maxSize));
    }
  }

  private static ClientLinks links(LeaseQuery query, Answer answer) {
    try {
      return query.key() instanceof QueryKey.ByClientId ? answer.links() : ClientLinks.NONE;
    } catch (StoreException e) {
      return ClientLinks.NONE; // the answer hits the same error and reports it
    }
  }

  /** Returns the answer as one message; empty if it needs more. */
  private Optional<UdpReply> asSingleMessage(
      AnswerSource source, Answer answer, LeaseQuery query, byte[] page) {
    int size = 0;
    while (size == 0 && !answer.hasEnded()) {
      size = source.fill(answer, page);
    }
    if (answer.result() == Answer.Result.TERMINATED) {
      return Optional.of(terminated(query, answer.status().text(), page));
    }
    if (!answer.hasEnded() || (answer.bindings() > 1 && query.wantsRelayData())) {
      return Optional.empty();
    }
    int bindings = (int) answer.bindings();
    return ClientDataJoiner.join(page, bindings)
        .map(
            message ->
                new UdpReply(
                    message,
                    answer.result(),
                    answer.status(),
                    Math.min(1, bindings),
                    0,
                    answer.revision()));
  }

  private UdpReply shrinkOrRefuse(
      LeaseQuery query, QueryScope scope, AnswerSource source, byte[] page, int maxSize) {
    return query.wantsRelayData()
        ? answer(query.withoutRelayData(), scope, source, page, maxSize)
        : requireTcp(query, "the binding is too large for a datagram", page);
  }

  private UdpReply clientLinks(
      LeaseQuery query, ClientLinks links, long revision, byte[] page, int maxSize) {
    List<Ipv6Address> addresses = links.addresses();
    int size = REPLY_SIZE_LIMIT_MIN + addresses.size() * Ipv6Address.SIZE;
    if (addresses.isEmpty() || links.isTruncated() || size > maxSize) {
      return requireTcp(
          query,
          "the client has too many links to list in a datagram, or none of them has a usable"
              + " address",
          page);
    }
    int end = newEncoder(query).writeClientLinks(page, 0, addresses);
    byte[] message = Arrays.copyOfRange(page, Frame.PREFIX_SIZE, end);
    return new UdpReply(
        message, Answer.Result.ANSWERED, Status.SUCCESS, 0, links.omittedCount(), revision);
  }

  private UdpReply requireTcp(LeaseQuery query, String reason, byte[] page) {
    return refusal(
        newEncoder(query),
        new Status(StatusCode.UNSPEC_FAIL, reason + "; use TCP"),
        Answer.Result.REFUSED,
        page);
  }

  /**
   * Builds the reply to a query that cannot be answered now. Never blocks.
   *
   * @param page scratch buffer of at least {@link #REPLY_SIZE_LIMIT_MIN} bytes
   */
  public UdpReply terminated(LeaseQuery query, String reason, byte[] page) {
    Status status = new Status(StatusCode.UNSPEC_FAIL, reason);
    return refusal(newEncoder(query), status, Answer.Result.TERMINATED, page);
  }

  /**
   * Builds the reply to a refused message. Never blocks.
   *
   * @param page scratch buffer of at least {@link #REPLY_SIZE_LIMIT_MIN} bytes
   */
  public UdpReply refused(Incoming.Refused refused, byte[] page) {
    ReplyEncoder encoder =
        answers.newEncoder(refused.requestor(), refused.transactionId(), OptionalLong.empty());
    return refusal(encoder, refused.status(), Answer.Result.REFUSED, page);
  }

  private static UdpReply refusal(
      ReplyEncoder encoder, Status status, Answer.Result result, byte[] page) {
    int end = encoder.writeRefusal(page, 0, status);
    byte[] message = Arrays.copyOfRange(page, Frame.PREFIX_SIZE, end);
    return new UdpReply(message, result, status, 0, 0, -1);
  }

  private ReplyEncoder newEncoder(LeaseQuery query) {
    return answers.newEncoder(query.requestor(), query.transactionId(), OptionalLong.empty());
  }
}

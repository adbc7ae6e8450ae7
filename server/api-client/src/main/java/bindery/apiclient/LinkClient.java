package bindery.apiclient;

import bindery.apiclient.ServerList.Effect;
import bindery.v1.ChangeLinksRequest;
import bindery.v1.ChangeLinksResponse;
import bindery.v1.CheckLinkUsageRequest;
import bindery.v1.DeleteLinkRequest;
import bindery.v1.DeleteLinkResponse;
import bindery.v1.FeedGrpc;
import bindery.v1.Link;
import bindery.v1.ListLinksRequest;
import bindery.v1.ListLinksResponse;
import bindery.v1.PutLinkRequest;
import bindery.v1.PutLinkResponse;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * Creates, deletes and lists links through the gRPC API. Each call blocks for at most the deadline
 * per server tried. Thread-safe.
 */
public final class LinkClient {
  /** The size limit of a batch request; slightly below what a node accepts. */
  public static final int CHANGE_BYTES_MAX = 1_000 << 10;

  // Each change is a separate log entry, and the disk may be slow.
  private static final Duration TIMEOUT_PER_CHANGE = Duration.ofMillis(100);

  private final ServerList servers;
  private final Duration deadline;

  public LinkClient(ServerList servers, Duration deadline) {
    this.servers = servers;
    this.deadline = deadline;
  }

  private FeedGrpc.FeedBlockingStub stub(Channel channel) {
    return FeedGrpc.newBlockingStub(channel)
        .withDeadlineAfter(deadline.toMillis(), TimeUnit.MILLISECONDS);
  }

  /**
   * Creates or replaces a link.
   *
   * @param expectedVersion the required current version, or 0 if the link must not exist; empty for
   *     an unconditional put
   * @throws ApiException {@code REFUSED} if a field is invalid, the version differs or too many
   *     bindings would move; {@code UNKNOWN_OUTCOME} on timeout or if a conditional put was
   *     interrupted
   */
  public PutLinkResponse put(Link link, OptionalLong expectedVersion)
      throws ApiException, InterruptedException {
    PutLinkRequest.Builder request = PutLinkRequest.newBuilder().setLink(link);
    expectedVersion.ifPresent(request::setExpectedVersion);
    return servers.call(
        expectedVersion.isEmpty() ? Effect.IDEMPOTENT_WRITE : Effect.NON_IDEMPOTENT_WRITE,
        deadline,
        channel -> stub(channel).putLink(request.build()));
  }

  /**
   * Removes a link.
   *
   * @param expectedVersion the required current version; empty for any
   * @throws ApiException {@code NOT_FOUND} if the link does not exist; otherwise as for {@link
   *     #put}
   */
  public DeleteLinkResponse delete(String name, OptionalLong expectedVersion)
      throws ApiException, InterruptedException {
    DeleteLinkRequest.Builder request = DeleteLinkRequest.newBuilder().setName(name);
    expectedVersion.ifPresent(request::setExpectedVersion);
    return servers.call(
        Effect.NON_IDEMPOTENT_WRITE,
        deadline,
        channel -> stub(channel).deleteLink(request.build()));
  }

  /**
   * Applies several changes in order, or none if any would be refused.
   *
   * @param request at most {@link #CHANGE_BYTES_MAX}
   * @return empty if the cluster accepts only single changes from this caller
   * @throws ApiException {@code REFUSED} as for a single change, with nothing applied; {@code
   *     UNKNOWN_OUTCOME} also if a concurrent change left the batch partly applied
   */
  public Optional<ChangeLinksResponse> change(ChangeLinksRequest request)
      throws ApiException, InterruptedException {
    Duration timeout = deadline.plus(TIMEOUT_PER_CHANGE.multipliedBy(request.getChangesCount()));
    return servers.call(
        Effect.NON_IDEMPOTENT_WRITE,
        deadline,
        channel -> {
          try {
            return Optional.of(
                stub(channel)
                    .withDeadlineAfter(timeout.toMillis(), TimeUnit.MILLISECONDS)
                    .changeLinks(request));
          } catch (StatusRuntimeException e) {
            if (e.getStatus().getCode() == Status.Code.UNIMPLEMENTED) {
              return Optional.empty();
            }
            throw e;
          }
        });
  }

  /** Returns all links sorted by name, including every acknowledged put. */
  public ListLinksResponse list() throws ApiException, InterruptedException {
    return servers.call(
        Effect.READ,
        deadline,
        channel -> stub(channel).listLinks(ListLinksRequest.getDefaultInstance()));
  }

  /**
   * Returns the names of the links that would lose something that a live lease uses.
   *
   * @param planned the contents of all new and changed links; only a name for a deleted link
   */
  public List<String> findInUse(Collection<Link> planned)
      throws ApiException, InterruptedException {
    CheckLinkUsageRequest request = CheckLinkUsageRequest.newBuilder().addAllLinks(planned).build();
    return servers.call(
        Effect.READ, deadline, channel -> stub(channel).checkLinkUsage(request).getInUseList());
  }
}

package bindery.feed.link;

import bindery.base.PlainName;
import bindery.base.Scheduler;
import bindery.grpc.ApiCaller;
import bindery.grpc.Proposer;
import bindery.grpc.UnaryProposal;
import bindery.log.v1.Command;
import bindery.log.v1.DeleteLink;
import bindery.log.v1.PutLink;
import bindery.log.v1.Refusal;
import bindery.log.v1.Result;
import bindery.model.Ipv6Address;
import bindery.model.Ipv6Prefix;
import bindery.model.UpdateLimits;
import bindery.raft.model.CommandLevel;
import bindery.store.LinkUsage;
import bindery.store.ReadPoint;
import bindery.store.StoreView;
import bindery.store.model.Topology;
import bindery.util.Plural;
import bindery.v1.CheckLinkUsageRequest;
import bindery.v1.CheckLinkUsageResponse;
import bindery.v1.DeleteLinkRequest;
import bindery.v1.DeleteLinkResponse;
import bindery.v1.Link;
import bindery.v1.ListLinksResponse;
import bindery.v1.Prefix;
import bindery.v1.PutLinkRequest;
import bindery.v1.PutLinkResponse;
import bindery.v1.SourceInterfaceId;
import bindery.v1.SourceSubnet;
import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves the link calls and does their stateless checks; the state machine does the rest. */
public final class LinkHandler {
  private static final Logger LOG = LoggerFactory.getLogger(LinkHandler.class);
  private static final Pattern NAME =
      Pattern.compile("[^\\p{C}\\p{Z}\\s]{1," + UpdateLimits.LINK_NAME_MAX + "}");
  private static final int PARTS_MAX = 4_096;
  private static final int ATTEMPTS_MAX = 20;
  private static final int WAITING_MAX = 4_096;

  private final Proposer proposer;
  private final Supplier<CompletableFuture<ReadPoint>> barrier;
  private final Supplier<StoreView> views;
  // Reads the store, because the thread that completes a barrier must not block. Its thread exits
  // when idle.
  private final Executor reader;

  public LinkHandler(
      Proposer proposer,
      Supplier<CompletableFuture<ReadPoint>> barrier,
      Supplier<StoreView> views,
      Scheduler scheduler) {
    this.proposer = proposer;
    this.barrier = barrier;
    this.views = views;
    reader = scheduler.newExecutor("links", 1, WAITING_MAX);
  }

  public void put(
      PutLinkRequest request, ApiCaller caller, StreamObserver<PutLinkResponse> response) {
    PutLink.Builder put = PutLink.newBuilder();
    try {
      put.setLink(validate(request.getLink()));
    } catch (IllegalArgumentException e) {
      response.onError(
          Status.INVALID_ARGUMENT.withDescription(e.getMessage()).asRuntimeException());
      return;
    }
    if (request.hasExpectedVersion()) {
      put.setExpectedVersion(request.getExpectedVersion());
    }
    caller
        .allowedSources()
        .ifPresentOrElse(
            sources -> putRestricted(put.build(), sources, caller, ATTEMPTS_MAX, response),
            () ->
                UnaryProposal.propose(
                    proposer, Command.newBuilder().setPutLink(put), response, LinkHandler::toApi));
  }

  /**
   * Puts a link for a feeder that is restricted to certain sources. The put succeeds only if no
   * link has changed since the permission check; otherwise the check is repeated.
   */
  private void putRestricted(
      PutLink requested,
      Set<String> sources,
      ApiCaller caller,
      int attemptsLeft,
      StreamObserver<PutLinkResponse> response) {
    afterBarrier(
        response,
        () -> {
          PutLink.Builder put = requested.toBuilder();
          Topology topology;
          try (StoreView view = views.get()) {
            topology = view.topology();
            put.setExpectedLinksChanged(view.linksChanged());
          }
          long version =
              topology
                  .byName(put.getLink().getName())
                  .map(bindery.log.v1.Link::getVersion)
                  .orElse(0L);
          Optional<Status> refusal = checkPut(put, version, topology, sources, caller);
          if (refusal.isPresent()) {
            response.onError(refusal.get().asRuntimeException());
            return;
          }
          Command command =
              Command.newBuilder()
                  .setLevel(CommandLevel.ANY)
                  .setPutLink(put.setExpectedVersion(version))
                  .build();
          var unused =
              proposer
                  .propose(command)
                  .whenComplete(
                      (result, failure) -> {
                        if (attemptsLeft > 1 && result != null && isVersionConflict(result)) {
                          putRestricted(requested, sources, caller, attemptsLeft - 1, response);
                        } else {
                          UnaryProposal.respond(result, failure, response, LinkHandler::toApi);
                        }
                      });
        });
  }

  private static Optional<Status> checkPut(
      PutLink.Builder put, long version, Topology topology, Set<String> sources, ApiCaller caller) {
    String name = put.getLink().getName();
    Optional<String> violation =
        new FeederLinkPolicy(sources, topology.links())
            .findViolation(topology.byName(name).orElse(null), put.getLink());
    if (violation.isPresent()) {
      return Optional.of(
          caller.deny(
              "put link " + name + ", which " + violation.get(),
              "a change that affects only its own sources; otherwise an operator must put the"
                  + " link"));
    }
    if (put.hasExpectedVersion() && put.getExpectedVersion() != version) {
      return Optional.of(
          Status.FAILED_PRECONDITION.withDescription(
              "link %s is at version %s (expected %s)"
                  .formatted(name, version, put.getExpectedVersion())));
    }
    return Optional.empty();
  }

  /** Opens a store view, which the caller closes. */
  StoreView view() {
    return views.get();
  }

  /** Runs {@code next} after a read barrier, or fails the call if the barrier fails. */
  void afterBarrier(StreamObserver<?> response, Runnable next) {
    var unused =
        barrier
            .get()
            .whenComplete(
                (point, failure) -> {
                  if (point == null) {
                    response.onError(UnaryProposal.toStatusException(failure));
                    return;
                  }
                  try {
                    reader.execute(() -> run(next, response));
                  } catch (RejectedExecutionException e) {
                    response.onError(
                        Status.RESOURCE_EXHAUSTED
                            .withDescription(
                                "too many link requests are waiting on this node (limit "
                                    + WAITING_MAX
                                    + "); try again later")
                            .asRuntimeException());
                  }
                });
  }

  private static void run(Runnable next, StreamObserver<?> response) {
    try {
      next.run();
    } catch (RuntimeException e) {
      LOG.error(
          "event=links_unread an API request for links failed because the node cannot read"
              + " them; check the disk, and report a bug",
          e);
      response.onError(UnaryProposal.toStatusException(e));
    }
  }

  private static boolean isVersionConflict(Result result) {
    return result.getRefusal().getCode() == Refusal.Code.VERSION_MISMATCH;
  }

  private static PutLinkResponse toApi(Result result) {
    return PutLinkResponse.newBuilder()
        .setLink(toApi(result.getLink().getLink()))
        .setRevision(result.getRevision())
        .setBindingsMoved(result.getLink().getBindingsMoved())
        .setJob(result.getLink().getJob())
        .build();
  }

  public void delete(DeleteLinkRequest request, StreamObserver<DeleteLinkResponse> response) {
    DeleteLink.Builder delete = DeleteLink.newBuilder().setName(request.getName());
    if (request.hasExpectedVersion()) {
      delete.setExpectedVersion(request.getExpectedVersion());
    }
    UnaryProposal.propose(
        proposer,
        Command.newBuilder().setDeleteLink(delete),
        response,
        result ->
            DeleteLinkResponse.newBuilder()
                .setRevision(result.getRevision())
                .setBindingsMoved(result.getLink().getBindingsMoved())
                .setJob(result.getLink().getJob())
                .build());
  }

  public void list(StreamObserver<ListLinksResponse> response) {
    afterBarrier(
        response,
        () -> {
          ListLinksResponse.Builder links = ListLinksResponse.newBuilder();
          try (StoreView view = views.get()) {
            view.topology().links().forEach(link -> links.addLinks(toApi(link)));
            links.setRevision(Math.max(0, view.revision()));
          }
          response.onNext(links.build());
          response.onCompleted();
        });
  }

  public void checkUsage(
      CheckLinkUsageRequest request, StreamObserver<CheckLinkUsageResponse> response) {
    List<bindery.log.v1.Link> planned;
    try {
      planned = request.getLinksList().stream().map(LinkHandler::validatePlanned).toList();
    } catch (IllegalArgumentException e) {
      response.onError(
          Status.INVALID_ARGUMENT.withDescription(e.getMessage()).asRuntimeException());
      return;
    }
    afterBarrier(
        response,
        () -> {
          List<String> inUse;
          try (StoreView view = views.get()) {
            inUse = LinkUsage.findInUse(view, planned);
          }
          response.onNext(CheckLinkUsageResponse.newBuilder().addAllInUse(inUse).build());
          response.onCompleted();
        });
  }

  private static bindery.log.v1.Link validatePlanned(Link link) {
    boolean isDeletion = link.equals(Link.newBuilder().setName(link.getName()).build());
    return isDeletion
        ? bindery.log.v1.Link.newBuilder().setName(link.getName()).build()
        : validate(link);
  }

  /** Returns the log form, or throws an {@link IllegalArgumentException} that names the field. */
  public static bindery.log.v1.Link validate(Link link) {
    checkName(link.getName());
    int parts = link.getPrefixesCount() + link.getPoolsCount() + link.getAliasesCount();
    if (parts == 0) {
      throw new IllegalArgumentException(
          "link " + link.getName() + " has no prefix, pool or alias (expected at least one)");
    }
    if (parts > PARTS_MAX
        || link.getSubnetsCount() > PARTS_MAX
        || link.getInterfaceIdsCount() > PARTS_MAX) {
      throw new IllegalArgumentException(
          String.format(
              "link %s is too large (expected at most %s prefixes, pools and aliases"
                  + " together, and at most %s subnets and as many interface-ids)",
              link.getName(), PARTS_MAX, PARTS_MAX));
    }
    bindery.log.v1.Link.Builder validated =
        bindery.log.v1.Link.newBuilder().setName(link.getName());
    link.getPrefixesList().forEach(prefix -> validated.addPrefixes(validate("prefixes", prefix)));
    link.getPoolsList().forEach(pool -> validated.addPools(validate("pools", pool)));
    for (ByteString alias : link.getAliasesList()) {
      validated.addAliases(toByteString(address("aliases", alias)));
    }
    for (SourceSubnet subnet : link.getSubnetsList()) {
      if (!PlainName.matches(subnet.getSource())) {
        throw new IllegalArgumentException(
            "subnets: invalid source name \"%s\" (expected %s)"
                .formatted(subnet.getSource(), PlainName.WORDS));
      }
      if (subnet.getSubnetId() < 0 || subnet.getSubnetId() > UpdateLimits.SUBNET_ID_MAX) {
        throw new IllegalArgumentException(
            "subnets: id %s of source %s is out of range (expected 0..%s)"
                .formatted(
                    Long.toUnsignedString(subnet.getSubnetId()),
                    subnet.getSource(),
                    UpdateLimits.SUBNET_ID_MAX));
      }
      validated.addSubnets(
          bindery.log.v1.SourceSubnet.newBuilder()
              .setSource(subnet.getSource())
              .setSubnetId(subnet.getSubnetId()));
    }
    Set<String> sources =
        link.getSubnetsList().stream().map(SourceSubnet::getSource).collect(Collectors.toSet());
    link.getInterfaceIdsList().forEach(id -> validated.addInterfaceIds(validate(id, sources)));
    return validated.build();
  }

  private static bindery.log.v1.SourceInterfaceId validate(
      SourceInterfaceId id, Set<String> sources) {
    if (!sources.contains(id.getSource())) {
      throw new IllegalArgumentException(
          "interface_ids: the link has no subnet of source \""
              + id.getSource()
              + "\" (expected at least one)");
    }
    int size = id.getInterfaceId().size();
    if (size == 0 || size > UpdateLimits.LINK_INTERFACE_ID_BYTES_MAX) {
      throw new IllegalArgumentException(
          "interface_ids: an interface-id of source %s is %s long (expected 1..%s)"
              .formatted(
                  id.getSource(),
                  Plural.of(size, "octet"),
                  UpdateLimits.LINK_INTERFACE_ID_BYTES_MAX));
    }
    return bindery.log.v1.SourceInterfaceId.newBuilder()
        .setSource(id.getSource())
        .setInterfaceId(id.getInterfaceId())
        .build();
  }

  /** Throws {@link IllegalArgumentException} if the link name is invalid. */
  public static void checkName(String name) {
    if (!NAME.matcher(name).matches()) {
      throw new IllegalArgumentException(
          "invalid link name \"%s\" (expected 1..%s printable characters, no spaces)"
              .formatted(name, UpdateLimits.LINK_NAME_MAX));
    }
  }

  private static bindery.log.v1.Prefix validate(String field, Prefix prefix) {
    try {
      Ipv6Prefix valid = new Ipv6Prefix(address(field, prefix.getAddress()), prefix.getLength());
      return bindery.log.v1.Prefix.newBuilder()
          .setAddress(toByteString(valid.address()))
          .setLength(valid.length())
          .build();
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(field + ": " + e.getMessage(), e);
    }
  }

  private static Ipv6Address address(String field, ByteString bytes) {
    if (bytes.size() != Ipv6Address.SIZE) {
      throw new IllegalArgumentException(
          field + ": the address is " + Plural.of(bytes.size(), "octet") + " long (expected 16)");
    }
    return Ipv6Address.of(bytes.toByteArray());
  }

  private static ByteString toByteString(Ipv6Address address) {
    return ByteString.copyFrom(address.toArray());
  }

  private static Link toApi(bindery.log.v1.Link stored) {
    Link.Builder link =
        Link.newBuilder()
            .setId(stored.getId())
            .setName(stored.getName())
            .addAllAliases(stored.getAliasesList())
            .setVersion(stored.getVersion());
    stored.getPrefixesList().forEach(prefix -> link.addPrefixes(toApi(prefix)));
    stored.getPoolsList().forEach(pool -> link.addPools(toApi(pool)));
    stored
        .getSubnetsList()
        .forEach(
            subnet ->
                link.addSubnets(
                    SourceSubnet.newBuilder()
                        .setSource(subnet.getSource())
                        .setSubnetId(subnet.getSubnetId())));
    for (bindery.log.v1.SourceInterfaceId id : stored.getInterfaceIdsList()) {
      link.addInterfaceIdsBuilder().setSource(id.getSource()).setInterfaceId(id.getInterfaceId());
    }
    return link.build();
  }

  private static Prefix toApi(bindery.log.v1.Prefix stored) {
    return Prefix.newBuilder()
        .setAddress(stored.getAddress())
        .setLength(stored.getLength())
        .build();
  }
}

package bindery.feed;

import bindery.grpc.ApiCaller;
import bindery.grpc.Proposer;
import bindery.log.v1.Command;
import bindery.log.v1.DeleteLink;
import bindery.log.v1.PutLink;
import bindery.store.StoreView;
import bindery.v1.ChangeLinksRequest;
import bindery.v1.ChangeLinksResponse;
import bindery.v1.DeleteLinkRequest;
import bindery.v1.LinkChange;
import bindery.v1.PutLinkRequest;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Serves the {@code ChangeLinks} call, which puts and deletes many links. Each change is its own
 * log entry, so all are checked in a dry run first, and none is proposed if one would be refused.
 *
 * <p>One entry for all changes would need a new cluster level. So the call is not atomic: after a
 * concurrent link change, only some of its changes may be applied.
 */
final class ChangeLinksHandler {
  private static final int LISTED_ERRORS_MAX = 10;

  private final Proposer proposer;
  private final LinkHandler links;

  ChangeLinksHandler(Proposer proposer, LinkHandler links) {
    this.proposer = proposer;
    this.links = links;
  }

  void handle(
      ChangeLinksRequest request, ApiCaller caller, StreamObserver<ChangeLinksResponse> response) {
    if (caller.allowedSources().isPresent()) {
      response.onError(
          Status.UNIMPLEMENTED
              .withDescription(
                  "a feeder that is restricted to certain sources cannot call ChangeLinks; call"
                      + " PutLink for each link instead")
              .asRuntimeException());
      return;
    }
    List<Command> changes;
    try {
      changes = toCommands(request);
    } catch (IllegalArgumentException e) {
      response.onError(
          Status.INVALID_ARGUMENT.withDescription(e.getMessage()).asRuntimeException());
      return;
    }
    links.afterBarrier(
        response,
        () -> {
          Optional<Status> refusal = dryRun(changes);
          if (refusal.isPresent()) {
            response.onError(refusal.get().asRuntimeException());
          } else {
            new LinkChangePipeline(proposer, changes, response).start();
          }
        });
  }

  private Optional<Status> dryRun(List<Command> changes) {
    LinkChangeDryRun dryRun;
    try (StoreView view = links.view()) {
      dryRun = new LinkChangeDryRun(view.topology().links(), view.rules());
    }
    return changes.stream().map(dryRun::refusal).flatMap(Optional::stream).findFirst();
  }

  private static List<Command> toCommands(ChangeLinksRequest request) {
    List<Command> changes = new ArrayList<>();
    List<String> errors = new ArrayList<>();
    for (LinkChange change : request.getChangesList()) {
      Command.Builder command = Command.newBuilder().setLevel(1);
      try {
        if (change.hasPut()) {
          command.setPutLink(toPutLink(change.getPut()));
        } else {
          command.setDeleteLink(toDeleteLink(change.getDelete()));
        }
      } catch (IllegalArgumentException e) {
        errors.add("link " + change.getPut().getLink().getName() + ": " + e.getMessage());
      }
      changes.add(command.build());
    }
    if (!errors.isEmpty()) {
      int more = errors.size() - LISTED_ERRORS_MAX;
      throw new IllegalArgumentException(
          String.join("; ", errors.subList(0, Math.min(LISTED_ERRORS_MAX, errors.size())))
              + (more > 0 ? "; and " + more + " more" : ""));
    }
    return changes;
  }

  private static PutLink toPutLink(PutLinkRequest request) {
    PutLink.Builder put = PutLink.newBuilder().setLink(LinkHandler.validate(request.getLink()));
    if (request.hasExpectedVersion()) {
      put.setExpectedVersion(request.getExpectedVersion());
    }
    return put.build();
  }

  private static DeleteLink toDeleteLink(DeleteLinkRequest request) {
    DeleteLink.Builder delete = DeleteLink.newBuilder().setName(request.getName());
    if (request.hasExpectedVersion()) {
      delete.setExpectedVersion(request.getExpectedVersion());
    }
    return delete.build();
  }
}

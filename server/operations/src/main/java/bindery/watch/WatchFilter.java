package bindery.watch;

import bindery.log.v1.Link;
import bindery.model.Bytes;
import bindery.model.Duid;
import bindery.model.LeaseKey;
import bindery.model.RemoteId;
import bindery.store.model.Topology;
import bindery.store.scan.BindingSelector;
import bindery.v1.WatchRequest;
import com.google.protobuf.ByteString;
import io.grpc.Status;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Selects the leases of a Watch call: all, or by client, relay-ID, remote-ID or link. */
record WatchFilter(BindingSelector selector) {
  /** Parses a request's filter; throws a gRPC status for an invalid ID or an unknown link. */
  static WatchFilter of(WatchRequest request, Topology links) {
    return new WatchFilter(
        switch (request.getFilterCase()) {
          case CLIENT ->
              new BindingSelector.ByClient(duid("client", request.getClient()), List.of());
          case RELAY_ID ->
              new BindingSelector.ByRelay(duid("relay_id", request.getRelayId()), List.of());
          case REMOTE_ID ->
              new BindingSelector.ByRemote(remoteId(request.getRemoteId()), List.of());
          case LINK -> new BindingSelector.ByLink(List.of(link(request.getLink(), links)));
          case FILTER_NOT_SET -> new BindingSelector.All(List.of());
        });
  }

  private static Duid duid(String field, ByteString bytes) {
    try {
      return new Duid(Bytes.wrap(bytes.toByteArray()));
    } catch (IllegalArgumentException e) {
      throw Status.INVALID_ARGUMENT
          .withDescription(field + ": " + e.getMessage())
          .asRuntimeException();
    }
  }

  private static RemoteId remoteId(ByteString bytes) {
    try {
      return new RemoteId(Bytes.wrap(bytes.toByteArray()));
    } catch (IllegalArgumentException e) {
      throw Status.INVALID_ARGUMENT
          .withDescription("remote_id: " + e.getMessage())
          .asRuntimeException();
    }
  }

  private static int link(String name, Topology links) {
    return links
        .byName(name)
        .map(Link::getId)
        .orElseThrow(
            () ->
                Status.NOT_FOUND
                    .withDescription(
                        "no link named " + name + " (expected a name from bindery link list)")
                    .asRuntimeException());
  }

  /** Returns whether the lease matched before or after the change. */
  boolean matches(LeaseChangeBuffer.Change change) {
    return matchesState(change.before(), change.lease())
        || matchesState(change.after(), change.lease());
  }

  private boolean matchesState(LeaseChangeBuffer.@Nullable LeaseState state, LeaseKey lease) {
    return state != null
        && selector.matches(
            new BindingSelector.MatchFields(
                state.key(), state.relayIds(), state.remoteIds(), List.of(lease)));
  }
}

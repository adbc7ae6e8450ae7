package bindery.cli.admin;

import bindery.apiclient.AdminClient;
import bindery.apiclient.ApiException;
import bindery.apiclient.ServerList;
import bindery.cli.admin.ApiFanOut.ComparedReplies;
import bindery.cli.admin.ApiFanOut.NodeCall;
import bindery.cli.admin.ApiFanOut.Reply;
import bindery.cli.api.ApiArguments;
import bindery.cli.api.LocalNode;
import bindery.model.HostPort;
import bindery.v1.MemberStatus;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Makes the same API call to the given servers, or else to all members that this host's node knows.
 *
 * <p>Members know only each other's Raft addresses. A member's API is expected on the same host,
 * and as far from its Raft port as this node's is. That can be wrong, and a firewall can close the
 * API between nodes. So a member that cannot be called, but still answers this node's heartbeats,
 * is a warning and not a failure.
 */
final class MemberFanOut {
  // A heartbeat is due every second, and its reply can take two.
  private static final Duration HEARTBEAT_WAIT = Duration.ofSeconds(3);
  private static final long POLL_MILLIS = 200;
  private static final int PORT_MAX = 65_535;

  private MemberFanOut() {}

  static <T> ComparedReplies<T> callAllAndCompare(
      ApiArguments api, NodeCall<T> call, PrintWriter err) throws InterruptedException {
    Optional<LocalNode> local = api.localNode();
    if (local.isEmpty()) {
      return ApiFanOut.callAllAndCompare(api::individualServers, api.timeout(), call);
    }
    HostPort ownApi = api.addresses().get(0);
    try (ServerList own = api.serversForReading()) {
      AdminClient admin = new AdminClient(own, api.timeout());
      Map<HostPort, String> others = otherMembers(admin.status().getMembersList(), ownApi);
      ComparedReplies<T> compared =
          ApiFanOut.callAllAndCompare(
              () -> {
                List<ServerList> nodes = new ArrayList<>(api.individualServers());
                others.forEach(
                    (address, name) ->
                        nodes.add(
                            api.limitConnection(
                                local.get().connect(name, address, api.timeout()))));
                return nodes;
              },
              api.timeout(),
              call);
      long calledNanos = System.nanoTime();
      List<Reply<T>> replies = new ArrayList<>();
      for (Reply<T> reply : compared.replies()) {
        String member = others.get(reply.server());
        ApiException failure = reply.failure();
        if (member != null
            && failure != null
            && failure.kind() == ApiException.Kind.UNREACHABLE
            && isHeardSince(admin, member, calledNanos)) {
          err.printf(
                  "Warning: member %s is running, but this host cannot reach its API: %s%n",
                  member, failure.getMessage())
              .flush();
        } else {
          replies.add(reply);
        }
      }
      return new ComparedReplies<>(replies, compared.clusterError());
    } catch (ApiException e) {
      return new ComparedReplies<>(List.of(new Reply<>(ownApi, null, e)), Optional.empty());
    }
  }

  /** Returns the names of the other members by their expected API address. */
  private static Map<HostPort, String> otherMembers(List<MemberStatus> members, HostPort ownApi) {
    Map<HostPort, String> others = new LinkedHashMap<>();
    Optional<MemberStatus> self = members.stream().filter(MemberStatus::getSelf).findFirst();
    if (self.isEmpty()) {
      return others;
    }
    int distance = ownApi.port() - HostPort.parse(self.get().getRaftAddress()).port();
    for (MemberStatus member : members) {
      HostPort raft = HostPort.parse(member.getRaftAddress());
      int port = raft.port() + distance;
      if (!member.getSelf() && port > 0 && port <= PORT_MAX) {
        others.put(new HostPort(raft.host(), port), member.getName());
      }
    }
    return others;
  }

  // An older heartbeat proves nothing, because the member may have stopped just before the call.
  private static boolean isHeardSince(AdminClient admin, String name, long sinceNanos)
      throws ApiException, InterruptedException {
    while (true) {
      long elapsedMillis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - sinceNanos);
      Optional<MemberStatus> member =
          admin.status().getMembersList().stream()
              .filter(each -> each.getName().equals(name) && StatusCommand.isReachable(each))
              .findFirst();
      if (member.isPresent() && member.get().getHeardMillis() < elapsedMillis) {
        return true;
      }
      if (member.isEmpty() || elapsedMillis > HEARTBEAT_WAIT.toMillis()) {
        return false;
      }
      Thread.sleep(POLL_MILLIS);
    }
  }
}

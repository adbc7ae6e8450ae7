package bindery.apiclient;

import bindery.model.HostPort;
import bindery.v1.AdminGrpc;
import bindery.v1.CheckFeederRequest;
import bindery.v1.FeedGrpc;
import bindery.v1.StatusRequest;
import com.google.protobuf.ByteString;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.AbstractStub;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Holds which cluster a listed node belongs to, and whether a feeder can use it.
 *
 * @param cluster the cluster's DUID; empty if the node did not respond, or has no data
 * @param acceptsFeeder whether the node admits the feeder, and has reached a majority
 */
public record ClusterProbe(HostPort address, ByteString cluster, boolean acceptsFeeder) {
  /**
   * Asks one node of the list, whatever cluster the list requires. It writes nothing to that
   * cluster.
   *
   * @param deadline for each of two calls, including the wait for a connection
   */
  public static ClusterProbe of(
      ServerList servers, int index, CheckFeederRequest feeder, Duration deadline) {
    ServerList.Server server = servers.server(index);
    ManagedChannel channel = server.channel();
    channel.resetConnectBackoff();
    ByteString cluster = ByteString.EMPTY;
    try {
      cluster =
          configure(AdminGrpc.newBlockingStub(channel), deadline)
              .status(StatusRequest.getDefaultInstance())
              .getClusterDuid();
      var unused = configure(FeedGrpc.newBlockingStub(channel), deadline).checkFeeder(feeder);
      return new ClusterProbe(server.address(), cluster, !cluster.isEmpty());
    } catch (StatusRuntimeException e) {
      return new ClusterProbe(server.address(), cluster, false);
    }
  }

  // Without the wait, a channel would repeat its last failure although the node has returned.
  private static <S extends AbstractStub<S>> S configure(S stub, Duration deadline) {
    return stub.withOption(ClusterHeader.OMITTED, true)
        .withWaitForReady()
        .withDeadlineAfter(deadline.toMillis(), TimeUnit.MILLISECONDS);
  }
}

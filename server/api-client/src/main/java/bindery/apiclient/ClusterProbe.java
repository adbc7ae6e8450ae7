package bindery.apiclient;

import bindery.model.HostPort;
import bindery.v1.AdminGrpc;
import bindery.v1.CheckFeederRequest;
import bindery.v1.FeedGrpc;
import bindery.v1.StatusRequest;
import bindery.v1.StatusResponse;
import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.AbstractStub;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Holds which cluster a listed node belongs to, and whether a feeder can use it.
 *
 * @param cluster the cluster's DUID; empty if the node did not respond, or has no data
 * @param status OK if the node admits the feeder, and has reached a majority
 */
public record ClusterProbe(HostPort address, ByteString cluster, Status status) {
  /**
   * Asks every node of the list, whatever cluster the list requires. It writes nothing to those
   * clusters. The nodes are asked for their cluster at the same time, so dead ones cost one
   * deadline.
   *
   * @param deadline for each call, including the wait for a connection
   * @return in the order of the list; each element blocks until its node has responded
   */
  public static List<Supplier<ClusterProbe>> startAll(
      ServerList servers, CheckFeederRequest feeder, Duration deadline) {
    List<Supplier<ClusterProbe>> probes = new ArrayList<>();
    for (int i = 0; i < servers.addresses().size(); i++) {
      ServerList.Server server = servers.server(i);
      server.channel().resetConnectBackoff();
      Future<StatusResponse> status =
          configure(AdminGrpc.newFutureStub(server.channel()), deadline)
              .status(StatusRequest.getDefaultInstance());
      probes.add(() -> finish(server, status, feeder, deadline));
    }
    return probes;
  }

  private static ClusterProbe finish(
      ServerList.Server server,
      Future<StatusResponse> status,
      CheckFeederRequest feeder,
      Duration deadline) {
    ByteString cluster = ByteString.EMPTY;
    try {
      cluster = status.get().getClusterDuid();
      var unused =
          configure(FeedGrpc.newBlockingStub(server.channel()), deadline).checkFeeder(feeder);
      return new ClusterProbe(server.address(), cluster, Status.OK);
    } catch (ExecutionException | StatusRuntimeException e) {
      return new ClusterProbe(server.address(), cluster, Status.fromThrowable(e));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return new ClusterProbe(server.address(), cluster, Status.CANCELLED);
    }
  }

  public boolean acceptsFeeder() {
    return status.isOk() && !cluster.isEmpty();
  }

  /** Returns why the node refuses the feeder's certificate or user, if it does. */
  public Optional<String> denial() {
    return status.getCode() == Status.Code.PERMISSION_DENIED
            || status.getCode() == Status.Code.UNAUTHENTICATED
        ? Optional.of(address + ": " + status.getDescription())
        : Optional.empty();
  }

  // Without the wait, a channel would repeat its last failure although the node has returned.
  private static <S extends AbstractStub<S>> S configure(S stub, Duration deadline) {
    return stub.withOption(ClusterHeader.OMITTED, true)
        .withWaitForReady()
        .withDeadlineAfter(deadline.toMillis(), TimeUnit.MILLISECONDS);
  }
}

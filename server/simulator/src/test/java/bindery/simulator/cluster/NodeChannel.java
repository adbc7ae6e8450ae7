package bindery.simulator.cluster;

import bindery.apiclient.ServerList;
import bindery.grpc.ClientConnection;
import bindery.model.HostPort;
import bindery.simulator.time.Program;
import bindery.v1.FeedRequest;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Connects one program to the node's gRPC services, without a socket. */
public final class NodeChannel extends ManagedChannel {
  private final SimulatedNode node;
  private final Program client;
  private final BooleanSupplier isCutOff;
  private final Context context;
  private final List<NodeCall<?, ?>> streams = new ArrayList<>();
  private @Nullable ResyncStall stall;

  /**
   * Creates the channel.
   *
   * @param address the client's address, as the node sees it
   * @param isCutOff whether the network between the two is down
   */
  public NodeChannel(SimulatedNode node, Program client, String address, BooleanSupplier isCutOff) {
    this.node = node;
    this.client = client;
    this.isCutOff = isCutOff;
    context = new ClientConnection(address, 0).addTo(Context.ROOT);
  }

  public ServerList asServerList() {
    return ServerList.forChannel(new HostPort(LocalReplica.NAME, 5472), this);
  }

  /** Returns whether both programs run, and can reach each other. */
  public boolean isUp() {
    return node.isUp() && !isCutOff.getAsBoolean() && !client.isDead() && !isStalled();
  }

  /** Makes the next resync stall after this many items, until {@link #breakStreams}. */
  public void stallResyncAfter(int items) {
    stall = new ResyncStall(items);
  }

  boolean isStalled() {
    return stall != null && stall.hasBegun();
  }

  /** Returns the part of a request that reaches the node. */
  FeedRequest pass(FeedRequest request) {
    return stall == null ? request : stall.pass(request);
  }

  /** Makes both ends notice that the connection is lost. */
  public void breakStreams() {
    stall = null;
    List.copyOf(streams).forEach(NodeCall::disconnect);
  }

  Program client() {
    return client;
  }

  Context context() {
    return context;
  }

  /** Returns the streaming calls that are open. */
  List<NodeCall<?, ?>> streams() {
    return streams;
  }

  @Override
  public <Q, R> ClientCall<Q, R> newCall(MethodDescriptor<Q, R> method, CallOptions options) {
    return new NodeCall<>(this, node.process(), method);
  }

  // Always ready, because a client would wait for another state in real time. Its calls fail
  // instead.
  @Override
  public ConnectivityState getState(boolean requestConnection) {
    return ConnectivityState.READY;
  }

  @Override
  public String authority() {
    return LocalReplica.NAME;
  }

  @Override
  public ManagedChannel shutdown() {
    return this;
  }

  @Override
  public ManagedChannel shutdownNow() {
    return this;
  }

  @Override
  public boolean isShutdown() {
    return client.isDead();
  }

  @Override
  public boolean isTerminated() {
    return client.isDead();
  }

  @Override
  public boolean awaitTermination(long timeout, TimeUnit unit) {
    return isTerminated();
  }
}

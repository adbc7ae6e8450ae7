package bindery.deploy.feed;

import bindery.v1.FeedGrpc;
import bindery.v1.FeedRequest;
import bindery.v1.FeedResponse;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ClientCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;

/**
 * A base class for gRPC proxies that sit between a feeder and a node and manipulate the feed
 * streams.
 */
abstract class FeedProxy extends FeedGrpc.FeedImplBase implements AutoCloseable {
  private final ManagedChannel channel;
  private final Server server;

  FeedProxy(String target) throws IOException {
    channel = NettyChannelBuilder.forTarget(target).usePlaintext().build();
    server =
        NettyServerBuilder.forAddress(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
            .addService(this)
            .build()
            .start();
  }

  String address() {
    return "127.0.0.1:" + server.getPort();
  }

  /** Opens a feed stream to the real node. */
  final ClientCallStreamObserver<FeedRequest> openUpstream(StreamObserver<FeedResponse> responses) {
    return (ClientCallStreamObserver<FeedRequest>) FeedGrpc.newStub(channel).stream(responses);
  }

  @Override
  public final void close() {
    server.shutdownNow();
    channel.shutdownNow();
  }
}

package bindery.apiclient;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import bindery.model.HostPort;
import bindery.v1.AdminGrpc;
import bindery.v1.StatusRequest;
import bindery.v1.StatusResponse;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ConnectivityState;
import io.grpc.EquivalentAddressGroup;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.NameResolver;
import io.grpc.NameResolverProvider;
import io.grpc.NameResolverRegistry;
import io.grpc.Server;
import io.grpc.StatusOr;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class ServerListTest {
  private static final String HOST = "two-addresses.test";

  private Server node;

  @BeforeEach
  void start() throws IOException {
    AdminGrpc.AdminImplBase answering =
        new AdminGrpc.AdminImplBase() {
          @Override
          public void status(StatusRequest request, StreamObserver<StatusResponse> response) {
            response.onNext(StatusResponse.getDefaultInstance());
            response.onCompleted();
          }
        };
    node = NettyServerBuilder.forAddress(loopback(0)).addService(answering).build().start();
  }

  @AfterEach
  void stop() {
    node.shutdownNow();
  }

  private static InetSocketAddress loopback(int port) {
    return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
  }

  private static StatusResponse status(ServerList servers) throws Exception {
    return servers.call(
        ServerList.Effect.READ,
        Duration.ofSeconds(30),
        channel -> AdminGrpc.newBlockingStub(channel).status(StatusRequest.getDefaultInstance()));
  }

  // The server accepts the call and never responds, like a node with a stalled disk.
  @Test
  void call_timeout_failsOver() throws Exception {
    Server stalled =
        NettyServerBuilder.forAddress(loopback(0))
            .addService(
                new AdminGrpc.AdminImplBase() {
                  @Override
                  public void status(
                      StatusRequest request, StreamObserver<StatusResponse> response) {}
                })
            .build()
            .start();
    HostPort second = new HostPort("127.0.0.1", node.getPort());
    try (ServerList servers =
        new ServerList(List.of(new HostPort("127.0.0.1", stalled.getPort()), second))) {
      assertThatThrownBy(
              () ->
                  servers.call(
                      ServerList.Effect.READ,
                      Duration.ofSeconds(2),
                      channel ->
                          AdminGrpc.newBlockingStub(channel)
                              .withDeadlineAfter(1, TimeUnit.SECONDS)
                              .status(StatusRequest.getDefaultInstance())))
          .isInstanceOf(ApiException.class);
      assertThat(servers.currentAddress()).isEqualTo(second);
      assertThat(status(servers)).isNotNull();
    } finally {
      stalled.shutdownNow();
    }
  }

  // On a busy machine, a wait can time out although the connection has just been established.
  @Test
  void call_connectedButNotifiedLate_succeeds() throws Exception {
    ManagedChannel channel =
        NettyChannelBuilder.forAddress(loopback(node.getPort()))
            .usePlaintext()
            .executor(notification -> {})
            .build();
    try (ServerList servers =
        ServerList.forChannel(new HostPort("127.0.0.1", node.getPort()), channel)) {
      assertThat(status(servers)).isNotNull();
    }
  }

  // A client that stalls gets a timeout instead of the reason for the failed connection.
  @Test
  void call_noConnectionAndTheProbeTimesOut_reportsNoUnknownOutcome() throws Exception {
    HostPort address = new HostPort("127.0.0.1", node.getPort());
    node.shutdownNow().awaitTermination();
    AtomicInteger calls = new AtomicInteger();
    ClientInterceptor stallingOnce =
        new ClientInterceptor() {
          @Override
          public <Q, R> ClientCall<Q, R> interceptCall(
              MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
            boolean isFirst = calls.getAndIncrement() == 0;
            return next.newCall(
                method, isFirst ? options.withDeadlineAfter(-1, TimeUnit.SECONDS) : options);
          }
        };
    ManagedChannel channel =
        NettyChannelBuilder.forAddress(loopback(address.port()))
            .usePlaintext()
            .intercept(stallingOnce)
            .build();
    try (ServerList servers = ServerList.forChannel(address, channel)) {
      await().until(() -> channel.getState(true) == ConnectivityState.TRANSIENT_FAILURE);

      assertThatThrownBy(
              () ->
                  new LinkClient(servers, Duration.ofSeconds(30)).delete("a", OptionalLong.empty()))
          .isInstanceOfSatisfying(
              ApiException.class,
              e -> assertThat(e.kind()).isEqualTo(ApiException.Kind.UNREACHABLE))
          .hasMessageContaining("no connection within 30s");
      assertThat(calls).as("only the probe").hasValue(1);
    }
  }

  // A firewall drops packets to the host's first address; the second one works.
  @Test
  void call_firstAddressDropsPackets_connectsToSecond() throws Exception {
    List<Socket> queued = new ArrayList<>();
    try (ServerSocket filtered = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        ServerList servers = new ServerList(List.of(new HostPort(HOST, node.getPort())))) {
      fillAcceptQueue(filtered, queued);
      NameResolverProvider names =
          new SingleHostResolverProvider(
              loopback(filtered.getLocalPort()), loopback(node.getPort()));
      NameResolverRegistry.getDefaultRegistry().register(names);
      try {
        assertThat(status(servers)).isNotNull();
      } finally {
        NameResolverRegistry.getDefaultRegistry().deregister(names);
      }
    } finally {
      for (Socket socket : queued) {
        socket.close();
      }
    }
  }

  // Linux drops connection attempts to a port whose accept queue is full.
  private static void fillAcceptQueue(ServerSocket port, List<Socket> queued) throws IOException {
    for (int i = 0; i < 100; i++) {
      Socket socket = new Socket();
      queued.add(socket);
      try {
        socket.connect(loopback(port.getLocalPort()), 300);
      } catch (SocketTimeoutException e) {
        return;
      }
    }
    throw new IOException("this machine queues any number of connections");
  }

  /** Resolves one host name and delegates all others. */
  private static final class SingleHostResolverProvider extends NameResolverProvider {
    private final NameResolverProvider delegate =
        NameResolverRegistry.getDefaultRegistry().getProviderForScheme("dns");
    private final List<EquivalentAddressGroup> addresses;

    SingleHostResolverProvider(SocketAddress... addresses) {
      this.addresses = Arrays.stream(addresses).map(EquivalentAddressGroup::new).toList();
    }

    @Override
    protected boolean isAvailable() {
      return true;
    }

    @Override
    protected int priority() {
      return 10;
    }

    @Override
    public String getDefaultScheme() {
      return "dns";
    }

    @Override
    public NameResolver newNameResolver(URI target, NameResolver.Args arguments) {
      if (!target.toString().contains(HOST)) {
        return delegate.newNameResolver(target, arguments);
      }
      return new NameResolver() {
        @Override
        public String getServiceAuthority() {
          return HOST;
        }

        @Override
        public void start(Listener2 listener) {
          listener.onResult(
              ResolutionResult.newBuilder()
                  .setAddressesOrError(StatusOr.fromValue(addresses))
                  .build());
        }

        @Override
        public void shutdown() {}
      };
    }
  }
}

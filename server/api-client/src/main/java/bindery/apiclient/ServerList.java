package bindery.apiclient;

import bindery.apiclient.ApiException.Kind;
import bindery.base.FutureFailure;
import bindery.base.NodeApi;
import bindery.model.HostPort;
import bindery.util.DnsLookup;
import bindery.util.DurationText;
import bindery.util.NetworkErrors;
import bindery.v1.AdminGrpc;
import bindery.v1.StatusRequest;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import io.grpc.Channel;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.ChannelOption;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Manages the gRPC channels to a list of nodes, and fails over to the next node when the current
 * one fails.
 *
 * <p>Connects to each node on first use, and reconnects when the client certificate or the CRL
 * changes. Thread-safe. The creator closes it after all its users.
 */
public final class ServerList implements AutoCloseable {
  /**
   * How long one server may take to accept a connection by default, before the next is tried. The
   * DNS lookup has its own limit.
   */
  public static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

  /**
   * How long a server may stay silent before checking whether the port belongs to another service.
   */
  public static final Duration PROBE_DELAY = Duration.ofSeconds(1);

  // The connect timeout per resolved address, because the first ones may drop packets.
  private static final int ADDRESS_TIMEOUT_MILLIS = 2_000;

  private static final Duration LOOKUP_POLL_INTERVAL = Duration.ofMillis(50);

  static final int MESSAGE_BYTES_MAX = 64 << 20;

  // gRPC's error for a message above the receiver's limit.
  private static final String TOO_LARGE = "gRPC message exceeds maximum size";

  // gRPC's error for a server that closes before sending anything.
  private static final String CLOSED_IMMEDIATELY = "Network closed for unknown reason";

  // gRPC's error for a server that closes during the TLS handshake.
  private static final String CLOSED_IN_HANDSHAKE = "Connection closed while performing TLS";

  private final List<HostPort> addresses;
  private final @Nullable ApiSecurity security;
  private final Diagnoser diagnoser;
  private final Duration lookupTimeout;
  private final List<NameResolverExecutor> lookups; // one for each address
  private final ClusterHeader clusterHeader = new ClusterHeader();

  private volatile Duration connectTimeout = CONNECT_TIMEOUT;

  @GuardedBy("this") private final @Nullable ManagedChannel[] channels;

  @GuardedBy("this") private @Nullable EventLoopGroup loops;

  @GuardedBy("this") private final @Nullable ClientTls tls;

  @GuardedBy("this") private int current;

  @GuardedBy("this") private boolean closed;

  public ServerList(List<HostPort> addresses) {
    this(addresses, null);
  }

  /**
   * Creates a list in order of preference.
   *
   * @param security null for no TLS
   * @throws IllegalArgumentException if there are no addresses
   */
  public ServerList(List<HostPort> addresses, @Nullable ApiSecurity security) {
    this(addresses, security, Diagnoser.NONE, DnsLookup.TIMEOUT);
  }

  /**
   * Creates a list for interactive use, where the user may have given the wrong port.
   *
   * @param security null for no TLS
   * @param diagnoser consulted when a connection fails
   * @param timeout the user's limit for each wait; shortens that of a DNS lookup
   */
  public ServerList(
      List<HostPort> addresses,
      @Nullable ApiSecurity security,
      Diagnoser diagnoser,
      Duration timeout) {
    if (addresses.isEmpty()) {
      throw new IllegalArgumentException("no server given (expected at least one HOST:PORT)");
    }
    this.addresses = List.copyOf(addresses);
    this.security = security;
    this.diagnoser = diagnoser;
    lookupTimeout = min(timeout, DnsLookup.TIMEOUT);
    lookups = addresses.stream().map(unused -> new NameResolverExecutor()).toList();
    tls = security == null ? null : new ClientTls(security);
    channels = new ManagedChannel[addresses.size()];
  }

  /** Creates a list of one server whose channel the caller supplies, such as a simulated one. */
  public static ServerList forChannel(HostPort address, ManagedChannel channel) {
    ServerList servers = new ServerList(List.of(address));
    synchronized (servers) {
      servers.channels[0] = channel;
    }
    return servers;
  }

  /** Replaces {@link #CONNECT_TIMEOUT} for this list. */
  public void setConnectTimeout(Duration timeout) {
    connectTimeout = timeout;
  }

  /** Explains why a server cannot be called, for error messages. */
  public interface Diagnoser {
    Diagnoser NONE =
        new Diagnoser() {
          @Override
          public Optional<String> diagnoseSilent(HostPort server) {
            return Optional.empty();
          }

          @Override
          public String unreachableHint(HostPort server) {
            return "";
          }
        };

    /**
     * Identifies a server that accepts connections but stays silent. May block for a second.
     *
     * @return a message, or empty if it may just be a slow node
     */
    Optional<String> diagnoseSilent(HostPort server);

    /** Returns a hint to append to the error for an unreachable server; may be empty. */
    String unreachableHint(HostPort server);
  }

  /** Describes a call's side effect, which determines whether it can be retried. */
  enum Effect {
    READ,
    IDEMPOTENT_WRITE,
    /** May be retried only if it is known not to have been applied. */
    NON_IDEMPOTENT_WRITE
  }

  /** A node's index in the list, its address and its channel. */
  public record Server(int index, HostPort address, ManagedChannel channel) {}

  public List<HostPort> addresses() {
    return addresses;
  }

  public synchronized HostPort currentAddress() {
    return addresses.get(current);
  }

  /** Returns what restricts the calls of this list to one cluster. */
  public ClusterHeader clusterHeader() {
    return clusterHeader;
  }

  public synchronized Server current() {
    return server(current);
  }

  synchronized Server server(int index) {
    if (closed) {
      throw new IllegalStateException("the server list is closed");
    }
    if (tls != null && tls.refresh()) {
      reconnect();
    }
    ManagedChannel channel = channels[index];
    if (channel == null) {
      HostPort address = addresses.get(index);
      // gRPC's shared event loops linger for a second, which would delay the process's exit.
      if (loops == null) {
        loops =
            new MultiThreadIoEventLoopGroup(
                1, new DefaultThreadFactory("api-client", true), NioIoHandler.newFactory());
      }
      NettyChannelBuilder builder =
          NettyChannelBuilder.forAddress(hostForUri(address.host()), address.port())
              .eventLoopGroup(loops)
              .offloadExecutor(lookups.get(index))
              .intercept(clusterHeader)
              .channelType(NioSocketChannel.class, InetSocketAddress.class)
              .maxInboundMessageSize(MESSAGE_BYTES_MAX)
              // An automatic window would send a ping after most acknowledgements.
              .flowControlWindow(NettyChannelBuilder.DEFAULT_FLOW_CONTROL_WINDOW)
              .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, ADDRESS_TIMEOUT_MILLIS)
              // A feeder must leave a frozen node before its source counts as disconnected.
              .keepAliveTime(10, TimeUnit.SECONDS)
              .keepAliveTimeout(5, TimeUnit.SECONDS);
      channel = (tls == null ? builder.usePlaintext() : builder.sslContext(tls.context())).build();
      channels[index] = channel;
    }
    return new Server(index, addresses.get(index), channel);
  }

  /**
   * Reads the certificate files again and uses new connections from the next call on. Call it after
   * UNAUTHENTICATED: a connection keeps the certificate of its handshake.
   */
  public synchronized void reauthenticate() {
    if (tls != null && !closed) {
      tls.reload();
      reconnect();
    }
  }

  // Running calls continue on the old connections.
  @GuardedBy("this") private void reconnect() {
    Arrays.stream(channels).filter(Objects::nonNull).forEach(ManagedChannel::enterIdle);
  }

  // Some interface names, such as br-lan, are illegal in a URI, so use the interface index.
  private static String hostForUri(String host) {
    int zone = host.indexOf('%') + 1;
    try {
      NetworkInterface networkInterface =
          zone == 0 ? null : NetworkInterface.getByName(host.substring(zone));
      return networkInterface == null
          ? host
          : host.substring(0, zone) + networkInterface.getIndex();
    } catch (SocketException e) {
      return host;
    }
  }

  /** Returns whether the connection to a server is waiting for a DNS lookup. Does not block. */
  public boolean isResolving(Server server) {
    return lookups.get(server.index()).isBusy()
        && !DnsLookup.isAddress(server.address().host())
        && server.channel().getState(false) == ConnectivityState.CONNECTING;
  }

  /** Makes the next server current, unless {@code failed} no longer is. */
  public synchronized void failOver(Server failed) {
    if (current == failed.index()) {
      current = (current + 1) % addresses.size();
    }
  }

  /**
   * Calls the current server, and fails over while servers are unreachable.
   *
   * @param effect determines how an interrupted call is handled
   * @param deadline per server; also limits the wait for a connection, but not the DNS lookup
   *     before it
   * @throws ApiException if all servers failed or one refused
   */
  <T> T call(Effect effect, Duration deadline, Function<Channel, T> call)
      throws ApiException, InterruptedException {
    StringBuilder reasons = new StringBuilder();
    for (int tried = 0; tried < addresses.size(); tried++) {
      Server server = current();
      String reason = checkConnection(server, deadline);
      if (reason == null) {
        try {
          return call.apply(server.channel());
        } catch (StatusRuntimeException e) {
          reason = describe(server, e.getStatus());
          if (e.getStatus().getCode() == Status.Code.DEADLINE_EXCEEDED) {
            failOver(server);
            throw noResponseError(
                server, effect, "no answer within " + DurationText.ofTimeoutOption(deadline), e);
          } else if (e.getStatus().getCode() != Status.Code.UNAVAILABLE) {
            throw toApiException(server, e);
          } else if (effect == Effect.NON_IDEMPOTENT_WRITE) {
            throw noResponseError(server, effect, reason, e);
          }
        }
      }
      failOver(server);
      reasons
          .append(reasons.isEmpty() ? "" : "; ")
          .append(server.address())
          .append(": ")
          .append(reason);
    }
    throw new ApiException(Kind.UNREACHABLE, reasons.toString());
  }

  // A read can be repeated, but after a write the caller has to check the result.
  private static ApiException noResponseError(
      Server server, Effect effect, String reason, StatusRuntimeException e) {
    return effect == Effect.READ
        ? new ApiException(Kind.UNREACHABLE, server.address() + ": " + reason, e)
        : new ApiException(
            Kind.UNKNOWN_OUTCOME,
            server.address() + ": " + reason + "; the change may or may not have been made",
            e);
  }

  /** Waits for a connection; returns the reason for a failure, or null on success. */
  private @Nullable String checkConnection(Server server, Duration deadline)
      throws InterruptedException {
    ManagedChannel channel = server.channel();
    Duration timeout = min(deadline, connectTimeout);
    if (!awaitLookup(server)) {
      return DnsLookup.describeTimeout(lookupTimeout) + connectionHints(server);
    }
    long endNanos = System.nanoTime() + timeout.toNanos();
    // The channel's state can change at any time, so all decisions use the one that the wait saw.
    ConnectivityState state =
        awaitConnection(channel, Math.min(endNanos, System.nanoTime() + PROBE_DELAY.toNanos()));
    if (isConnecting(state)) {
      Optional<String> diagnosis = diagnoser.diagnoseSilent(server.address());
      if (diagnosis.isPresent()) {
        return diagnosis.get();
      }
      state = awaitConnection(channel, endNanos);
    }
    if (state == ConnectivityState.READY) {
      return null;
    }
    if (state != ConnectivityState.TRANSIENT_FAILURE) {
      return "no connection within "
          + DurationText.ofTimeoutOption(timeout)
          + connectionHints(server);
    }
    // A channel reveals the cause only to calls, so make a read-only one. It fails at once, so it
    // has the whole deadline, which a stall of this process is less likely to exceed.
    try {
      var unused =
          AdminGrpc.newBlockingStub(channel)
              .withDeadlineAfter(deadline.toNanos(), TimeUnit.NANOSECONDS)
              .status(StatusRequest.getDefaultInstance());
      return null;
    } catch (StatusRuntimeException e) {
      if (e.getStatus().getCode() == Status.Code.DEADLINE_EXCEEDED) {
        return "no connection within "
            + DurationText.ofTimeoutOption(deadline)
            + connectionHints(server);
      }
      boolean isReached =
          e.getStatus().getCode() != Status.Code.UNAVAILABLE
              && !(rootCause(e.getStatus()) instanceof Http2Exception);
      return isReached ? null : "no connection: " + describe(server, e.getStatus());
    }
  }

  /** Starts to connect, and returns false if the DNS lookup does not end in time. */
  private boolean awaitLookup(Server server) throws InterruptedException {
    long endNanos = System.nanoTime() + lookupTimeout.toNanos();
    // An idle channel starts its lookup within this call.
    server.channel().getState(true);
    while (isResolving(server)) {
      if (System.nanoTime() - endNanos >= 0) {
        return false;
      }
      awaitChange(server.channel(), ConnectivityState.CONNECTING, LOOKUP_POLL_INTERVAL.toNanos());
    }
    return true;
  }

  private static void awaitChange(ManagedChannel channel, ConnectivityState from, long nanos)
      throws InterruptedException {
    CountDownLatch changed = new CountDownLatch(1);
    channel.notifyWhenStateChanged(from, changed::countDown);
    var unused = changed.await(nanos, TimeUnit.NANOSECONDS);
  }

  private static Duration min(Duration first, Duration second) {
    return first.compareTo(second) < 0 ? first : second;
  }

  /** Waits until the channel has connected or failed, or the time is up, and returns its state. */
  private static ConnectivityState awaitConnection(ManagedChannel channel, long endNanos)
      throws InterruptedException {
    channel.resetConnectBackoff();
    ConnectivityState state = channel.getState(true);
    while (isConnecting(state) && endNanos - System.nanoTime() > 0) {
      awaitChange(channel, state, endNanos - System.nanoTime());
      state = channel.getState(true);
    }
    return state;
  }

  private static boolean isConnecting(ConnectivityState state) {
    return state == ConnectivityState.IDLE || state == ConnectivityState.CONNECTING;
  }

  private ApiException toApiException(Server server, StatusRuntimeException e) {
    Status status = e.getStatus();
    String text = describe(server, status);
    if (status.getCode() == Status.Code.UNAUTHENTICATED) {
      reauthenticate(); // for a caller that tries again
    }
    if (text.startsWith(TOO_LARGE) && !MessageLimit.isExceeded(e)) {
      text = "the response exceeds this client's size limit: " + text;
    }
    return new ApiException(kind(status.getCode()), server.address() + ": " + text, e);
  }

  /** Classifies a status that is not retried. */
  public static Kind kind(Status.Code code) {
    return switch (code) {
      case INVALID_ARGUMENT,
          FAILED_PRECONDITION,
          ALREADY_EXISTS,
          PERMISSION_DENIED,
          UNAUTHENTICATED,
          UNIMPLEMENTED,
          OUT_OF_RANGE,
          RESOURCE_EXHAUSTED ->
          Kind.REFUSED;
      case NOT_FOUND -> Kind.NOT_FOUND;
      case UNAVAILABLE -> Kind.UNREACHABLE;
      case DEADLINE_EXCEEDED, CANCELLED, ABORTED -> Kind.UNKNOWN_OUTCOME;
      case OK, UNKNOWN, INTERNAL, DATA_LOSS -> Kind.OTHER;
    };
  }

  /** Describes a status, and adds the connection hints for a network error. */
  public String describe(Server server, Status status) {
    boolean isFromServer =
        status.getCause() == null && !CLOSED_IMMEDIATELY.equals(status.getDescription());
    return isFromServer
        ? statusMessage(server, status)
        : statusMessage(server, status) + connectionHints(server);
  }

  /** Identifies a silent server that is not a node's API; see {@link Diagnoser#diagnoseSilent}. */
  public Optional<String> diagnoseWrongPort(Server silent) {
    return silent.channel().getState(false) == ConnectivityState.READY
        ? Optional.empty() // it is the API, only slow
        : diagnoser.diagnoseSilent(silent.address());
  }

  public Status timeoutStatus(Server server, String reason) {
    return Status.UNAVAILABLE.withDescription(reason + connectionHints(server));
  }

  private String connectionHints(Server server) {
    return ProxyHint.of(server.address()) + diagnoser.unreachableHint(server.address());
  }

  // Prefers the underlying network error to gRPC's description.
  private String statusMessage(Server server, Status status) {
    Throwable cause = rootCause(status);
    if (cause != null && security != null) {
      Optional<String> tlsError = security.describe(status.getCause());
      if (tlsError.isPresent()) {
        return tlsError.get();
      }
    }
    if (cause instanceof Http2Exception) {
      return "this port is not a node's API (the API is at "
          + NodeApi.portBeside(server.address().port())
          + ")";
    }
    String text = status.getDescription();
    if (text != null && text.startsWith(CLOSED_IN_HANDSHAKE)) {
      return "the server closed the connection during the TLS handshake (if the node does not use"
          + " TLS, omit --ca, --cert and --key)";
    }
    if (cause instanceof UnknownHostException) {
      return DnsLookup.describeFailure(server.address().host(), cause);
    }
    if (cause instanceof IOException) {
      return NetworkErrors.describe(cause);
    }
    if (status.getCode() == Status.Code.UNIMPLEMENTED && text != null) {
      return text
          + " (this is the Raft port, or the node runs a different version; the API is at "
          + NodeApi.portBeside(server.address().port())
          + ")";
    }
    if (CLOSED_IMMEDIATELY.equals(text)) {
      return security != null
          ? "the server closed the connection"
          : "the server closed the connection immediately (if the node uses TLS, specify --ca,"
              + " --cert and --key)";
    }
    if (text == null) {
      return status.getCode().toString();
    }
    // A refusal can quote the user's input, and INTERNAL names the exception for a bug report.
    return switch (kind(status.getCode())) {
      case UNREACHABLE, UNKNOWN_OUTCOME -> NetworkErrors.simplify(text);
      case REFUSED, NOT_FOUND, FENCED, RESTORED, OTHER -> text;
    };
  }

  private static @Nullable Throwable rootCause(Status status) {
    Throwable cause = status.getCause();
    return cause == null ? null : FutureFailure.root(cause);
  }

  /** Closes all connections within a second. Running calls fail. */
  @Override
  public void close() {
    List<ManagedChannel> open = new ArrayList<>();
    EventLoopGroup eventLoops;
    synchronized (this) {
      closed = true;
      eventLoops = loops;
      for (ManagedChannel channel : channels) {
        if (channel != null) {
          open.add(channel.shutdownNow());
        }
      }
    }
    for (ManagedChannel channel : open) {
      try {
        channel.awaitTermination(1, TimeUnit.SECONDS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
    if (eventLoops != null) {
      eventLoops
          .shutdownGracefully(0, 1, TimeUnit.SECONDS)
          .awaitUninterruptibly(1, TimeUnit.SECONDS);
    }
  }
}

package bindery.api;

import bindery.api.ApiException.Kind;
import bindery.model.DevPorts;
import bindery.model.FutureFailure;
import bindery.model.HostPort;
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
 * The nodes that may be asked, tried in turn: one is current until it fails, then the next is.
 *
 * <p>Opens one connection for each, when first needed, and again when the own certificate is
 * renewed. Any thread; closed by who made it, after everything that uses it.
 */
public final class ServerList implements AutoCloseable {
  /** How long one server may take to accept a connection before the next is tried. */
  public static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);

  /** After how long without a word it is looked whether the port is that of something else. */
  public static final Duration SILENCE = Duration.ofSeconds(1);

  // Of that for one address of its host: the first ones may swallow what they are sent.
  private static final int ADDRESS_MILLIS_MAX = 2_000;

  /** The largest message that is taken from a server. */
  static final int MESSAGE_BYTES_MAX = 64 << 20;

  // What gRPC says of a message that is larger than the end that receives it takes.
  private static final String TOO_LARGE = "gRPC message exceeds maximum size";

  // What gRPC says of a server that closes before it has said anything.
  private static final String CLOSED_AT_ONCE = "Network closed for unknown reason";

  private final List<HostPort> addresses;
  private final @Nullable ApiSecurity security;
  private final boolean isOwnNode;
  private final Doubt doubt;

  @GuardedBy("this") private final @Nullable ManagedChannel[] channels;

  @GuardedBy("this") private @Nullable EventLoopGroup loops;

  @GuardedBy("this") private final @Nullable ClientTls tls;

  @GuardedBy("this") private int current;

  @GuardedBy("this") private boolean closed;

  /**
   * Of those addresses, in order of preference, without TLS.
   *
   * @throws IllegalArgumentException if there are none
   */
  public ServerList(List<HostPort> addresses) {
    this(addresses, null);
  }

  /**
   * Of those addresses, in order of preference.
   *
   * @param security null for no TLS
   * @throws IllegalArgumentException if there are none
   */
  public ServerList(List<HostPort> addresses, @Nullable ApiSecurity security) {
    this(addresses, security, Doubt.NONE);
  }

  /**
   * The same for people, who may have named another port than they meant.
   *
   * @param security null for no TLS
   * @param doubt is asked where no call comes about
   */
  public ServerList(List<HostPort> addresses, @Nullable ApiSecurity security, Doubt doubt) {
    this(addresses, security, doubt, false);
  }

  private ServerList(
      List<HostPort> addresses, @Nullable ApiSecurity security, Doubt doubt, boolean isOwnNode) {
    if (addresses.isEmpty()) {
      throw new IllegalArgumentException("no server named (expected at least one HOST:PORT)");
    }
    this.addresses = List.copyOf(addresses);
    this.security = security;
    this.doubt = doubt;
    this.isOwnNode = isOwnNode;
    tls = security == null ? null : new ClientTls(security);
    channels = new ManagedChannel[addresses.size()];
  }

  /**
   * Of the node that this process is alone, whatever proxy Java is told to use.
   *
   * @param security null for no TLS
   */
  public static ServerList ofOwnNode(HostPort api, @Nullable ApiSecurity security) {
    return new ServerList(List.of(api), security, Doubt.NONE, true);
  }

  /** What can be found out, or guessed, about a server with which no call comes about. */
  public interface Doubt {
    /** Knows nothing. */
    Doubt NONE =
        new Doubt() {
          @Override
          public Optional<String> ofSilent(HostPort server) {
            return Optional.empty();
          }

          @Override
          public String ofUnreachable(HostPort server) {
            return "";
          }
        };

    /**
     * What answers there, where it is not a node's API: asked of a server that takes connections
     * and says nothing on them. May block for a second.
     *
     * @return a sentence; empty if it may be a node that is slow
     */
    Optional<String> ofSilent(HostPort server);

    /**
     * What to do about a server that cannot be reached, to be put behind the reason; or nothing.
     */
    String ofUnreachable(HostPort server);
  }

  /** What a call does at the server. */
  enum Effect {
    /** It changes nothing. */
    READS,
    /** It changes something, and made again it changes nothing more. */
    CHANGES,
    /** It must not be made again unless it is known not to have been carried out. */
    CHANGES_ONCE
  }

  /** One node and the connection to it. */
  public record Server(int place, HostPort address, ManagedChannel channel) {}

  /** The addresses, in the order given. */
  public List<HostPort> addresses() {
    return addresses;
  }

  /** The address of the server that is asked now. */
  public synchronized HostPort currentAddress() {
    return addresses.get(current);
  }

  /** The server to ask now. */
  public synchronized Server current() {
    if (closed) {
      throw new IllegalStateException("a closed list of servers");
    }
    if (tls != null && tls.takeRenewed()) {
      reconnect();
    }
    ManagedChannel channel = channels[current];
    if (channel == null) {
      HostPort address = addresses.get(current);
      // Those that gRPC shares go on for a second, for which a process that ends would wait.
      if (loops == null) {
        loops =
            new MultiThreadIoEventLoopGroup(
                1, new DefaultThreadFactory("api-client", true), NioIoHandler.newFactory());
      }
      NettyChannelBuilder builder =
          NettyChannelBuilder.forAddress(hostOfUri(address.host()), address.port())
              .eventLoopGroup(loops)
              .channelType(NioSocketChannel.class, InetSocketAddress.class)
              .maxInboundMessageSize(MESSAGE_BYTES_MAX)
              .withOption(ChannelOption.CONNECT_TIMEOUT_MILLIS, ADDRESS_MILLIS_MAX)
              .keepAliveTime(20, TimeUnit.SECONDS)
              .keepAliveTimeout(10, TimeUnit.SECONDS);
      if (isOwnNode) {
        builder.proxyDetector(target -> null);
      }
      channel = (tls == null ? builder.usePlaintext() : builder.sslContext(tls.context())).build();
      channels[current] = channel;
    }
    return new Server(current, addresses.get(current), channel);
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

  // Some interfaces have names, such as br-lan, that no URI may hold; their numbers serve as well.
  private static String hostOfUri(String host) {
    int zone = host.indexOf('%') + 1;
    try {
      NetworkInterface named = zone == 0 ? null : NetworkInterface.getByName(host.substring(zone));
      return named == null ? host : host.substring(0, zone) + named.getIndex();
    } catch (SocketException e) {
      return host;
    }
  }

  /** Makes the next server current, unless {@code failed} no longer is. */
  public synchronized void leave(Server failed) {
    if (current == failed.place()) {
      current = (current + 1) % addresses.size();
    }
  }

  /**
   * Asks the current server, or the next ones in turn where one cannot be reached.
   *
   * @param effect what the call does, which decides what its breaking off means
   * @param deadline of the call at one server; it is waited no longer to reach one
   * @throws ApiException if all failed, or one refused
   */
  <T> T call(Effect effect, Duration deadline, Function<Channel, T> call)
      throws ApiException, InterruptedException {
    StringBuilder reasons = new StringBuilder();
    for (int tried = 0; tried < addresses.size(); tried++) {
      Server server = current();
      String reason = obstacle(server, deadline);
      if (reason == null) {
        try {
          return call.apply(server.channel());
        } catch (StatusRuntimeException e) {
          reason = describe(server, e.getStatus());
          if (e.getStatus().getCode() == Status.Code.DEADLINE_EXCEEDED) {
            leave(server);
            throw unanswered(server, effect, "no answer within " + text(deadline), e);
          } else if (e.getStatus().getCode() != Status.Code.UNAVAILABLE) {
            throw failure(server, e);
          } else if (effect == Effect.CHANGES_ONCE) {
            throw unanswered(server, effect, reason, e);
          }
        }
      }
      leave(server);
      reasons
          .append(reasons.isEmpty() ? "" : "; ")
          .append(server.address())
          .append(": ")
          .append(reason);
    }
    throw new ApiException(Kind.UNREACHABLE, reasons.toString());
  }

  // Whoever only asked may ask again; whoever changed something has to see what holds.
  private static ApiException unanswered(
      Server server, Effect effect, String reason, StatusRuntimeException e) {
    return effect == Effect.READS
        ? new ApiException(Kind.UNREACHABLE, server.address() + ": " + reason, e)
        : new ApiException(
            Kind.UNKNOWN_OUTCOME,
            server.address() + ": " + reason + "; the change may or may not have been made",
            e);
  }

  /** Why the server cannot be called; null if it can. */
  private @Nullable String obstacle(Server server, Duration deadline) throws InterruptedException {
    ManagedChannel channel = server.channel();
    Duration patience = deadline.compareTo(CONNECT_TIMEOUT) < 0 ? deadline : CONNECT_TIMEOUT;
    long end = System.nanoTime() + patience.toNanos();
    if (awaitReady(channel, Math.min(end, System.nanoTime() + SILENCE.toNanos()))) {
      return null;
    }
    if (channel.getState(false) == ConnectivityState.CONNECTING) {
      Optional<String> other = doubt.ofSilent(server.address());
      if (other.isPresent()) {
        return other.get();
      }
      if (awaitReady(channel, end)) {
        return null;
      }
    }
    if (channel.getState(false) != ConnectivityState.TRANSIENT_FAILURE) {
      return "no connection within " + text(patience) + proxyNote(server);
    }
    // The channel tells why only to calls: one that changes nothing asks.
    try {
      var unused =
          AdminGrpc.newBlockingStub(channel)
              .withDeadlineAfter(patience.toNanos(), TimeUnit.NANOSECONDS)
              .status(StatusRequest.getDefaultInstance());
      return null;
    } catch (StatusRuntimeException e) {
      boolean isReached =
          e.getStatus().getCode() != Status.Code.UNAVAILABLE
              && !(origin(e.getStatus()) instanceof Http2Exception);
      return isReached ? null : "no connection: " + describe(server, e.getStatus());
    }
  }

  private static String text(Duration time) {
    long millis = time.toMillis();
    return millis % 1_000 == 0 ? millis / 1_000 + "s" : millis + "ms";
  }

  private static boolean awaitReady(ManagedChannel channel, long end) throws InterruptedException {
    channel.resetConnectBackoff();
    ConnectivityState state = channel.getState(true);
    while (state != ConnectivityState.READY) {
      if (state == ConnectivityState.TRANSIENT_FAILURE || state == ConnectivityState.SHUTDOWN) {
        return false;
      }
      CountDownLatch changed = new CountDownLatch(1);
      channel.notifyWhenStateChanged(state, changed::countDown);
      if (!changed.await(end - System.nanoTime(), TimeUnit.NANOSECONDS)) {
        return false;
      }
      state = channel.getState(true);
    }
    return true;
  }

  private ApiException failure(Server server, StatusRuntimeException e) {
    Status status = e.getStatus();
    String text = describe(server, status);
    if (status.getCode() == Status.Code.UNAUTHENTICATED) {
      reauthenticate(); // for a caller that tries again
    }
    if (text.startsWith(TOO_LARGE) && !MessageLimit.isExceeded(e)) {
      text = "the answer is larger than this program takes: " + text;
    }
    return new ApiException(kind(status.getCode()), server.address() + ": " + text, e);
  }

  /** What a status that is not retried means. */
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
      case OK, UNKNOWN, INTERNAL, DATA_LOSS -> Kind.FAULT;
    };
  }

  /** A status in words, with the proxy before the server if it comes of the network. */
  public String describe(Server server, Status status) {
    boolean isAnswer = status.getCause() == null && !CLOSED_AT_ONCE.equals(status.getDescription());
    return isAnswer ? words(server, status) : words(server, status) + proxyNote(server);
  }

  /** What answers there, where it is not a node's API; see {@link Doubt#ofSilent}. */
  public Optional<String> otherThanApi(Server silent) {
    return silent.channel().getState(false) == ConnectivityState.READY
        ? Optional.empty() // it is one: only the answer takes long
        : doubt.ofSilent(silent.address());
  }

  /** The status of a call whose server fell silent. */
  public Status silence(Server server, String reason) {
    return Status.UNAVAILABLE.withDescription(reason + proxyNote(server));
  }

  private String proxyNote(Server server) {
    return isOwnNode ? "" : ProxyNote.of(server.address()) + doubt.ofUnreachable(server.address());
  }

  // What the network says stands beneath what gRPC makes of it.
  private String words(Server server, Status status) {
    Throwable cause = origin(status);
    if (cause != null && security != null) {
      Optional<String> ofTls = security.describe(status.getCause());
      if (ofTls.isPresent()) {
        return ofTls.get();
      }
    }
    if (cause instanceof Http2Exception) {
      return "what answers there is not the API of a node (that is at "
          + DevPorts.apiBeside(server.address().port())
          + ")";
    }
    if (cause instanceof IOException && cause.getMessage() != null) {
      return cause.getMessage();
    }
    String text = status.getDescription();
    if (status.getCode() == Status.Code.UNIMPLEMENTED && text != null) {
      return text
          + " (that is the port of Raft, or a node of another version; the API is at "
          + DevPorts.apiBeside(server.address().port())
          + ")";
    }
    if (security == null && CLOSED_AT_ONCE.equals(text)) {
      return "the connection is closed at once (if that node speaks TLS: --ca, --cert and --key)";
    }
    return text == null ? status.getCode().toString() : text;
  }

  private static @Nullable Throwable origin(Status status) {
    Throwable cause = status.getCause();
    return cause == null ? null : FutureFailure.root(cause);
  }

  /** Closes all connections, within a second. Calls under way fail. */
  @Override
  public void close() {
    List<ManagedChannel> open = new ArrayList<>();
    EventLoopGroup used;
    synchronized (this) {
      closed = true;
      used = loops;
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
    if (used != null) {
      used.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly(1, TimeUnit.SECONDS);
    }
  }
}

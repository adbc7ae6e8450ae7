package bindery.grpc;

import bindery.tls.HandshakeDiagnoser;
import bindery.tls.TlsRefusals;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.handler.ssl.SslHandler;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Accepts API connections up to a limit and logs failed TLS handshakes. gRPC does neither. */
final class ApiServerChannel extends NioServerSocketChannel {
  private final ApiConnectionLimiter connections;
  private final Consumer<Channel> onHandshakeSuccess;

  ApiServerChannel(ApiConnectionLimiter connections, Consumer<Channel> onHandshakeSuccess) {
    this.connections = connections;
    this.onHandshakeSuccess = onHandshakeSuccess;
  }

  static String clientAddress(Channel connection) {
    return String.valueOf(connection.remoteAddress()).replaceFirst("^/", "");
  }

  @Override
  protected int doReadMessages(List<Object> accepted) throws Exception {
    List<Object> incoming = new ArrayList<>();
    int count = super.doReadMessages(incoming);
    for (Object each : incoming) {
      Channel connection = (Channel) each;
      if (connections.admit(connection)) {
        connection.pipeline().addFirst(new HandshakeObserver());
        accepted.add(connection);
      } else {
        // Not registered with an event loop yet.
        connection.unsafe().closeForcibly();
      }
    }
    return count;
  }

  /** Observes the handshake from the first bytes on, when the TLS handler is in the pipeline. */
  private final class HandshakeObserver extends ChannelInboundHandlerAdapter {

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
      SslHandler tls = context.pipeline().get(SslHandler.class);
      if (tls != null) {
        String from = clientAddress(context.channel());
        tls.handshakeFuture()
            .addListener(
                done -> {
                  Throwable failure = done.cause();
                  if (failure == null) {
                    onHandshakeSuccess.accept(context.channel());
                  } else if (!(failure instanceof ClosedChannelException)) {
                    TlsRefusals.log("api", from, HandshakeDiagnoser.explainAtServer(failure));
                  }
                });
      }
      context.pipeline().remove(this);
      context.fireChannelRead(message);
    }
  }
}

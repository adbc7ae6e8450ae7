package bindery.http;

import io.netty.handler.ssl.SslContext;
import java.net.InetSocketAddress;
import java.util.function.BiConsumer;

/**
 * Enables HTTPS on the port of a {@link PageServer}, in addition to plain HTTP.
 *
 * @param onHandshakeFailure receives the client's address and the cause; it must not block
 */
public record PageTls(
    SslContext context, BiConsumer<InetSocketAddress, Throwable> onHandshakeFailure) {}

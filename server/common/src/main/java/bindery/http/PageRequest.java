package bindery.http;

import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpVersion;
import java.net.InetSocketAddress;
import java.util.Optional;
import javax.net.ssl.SSLSession;

/**
 * Describes a GET or HEAD request and the connection that it arrived on.
 *
 * @param path the path, not decoded
 * @param query the query string, not decoded; empty if there is none
 * @param local the address that the peer has connected to
 * @param tls empty for plain HTTP
 */
public record PageRequest(
    String path,
    String query,
    HttpVersion version,
    HttpHeaders headers,
    InetSocketAddress peer,
    InetSocketAddress local,
    Optional<SSLSession> tls) {}

package bindery.leasequery.tcp;

import io.netty.buffer.ByteBuf;
import java.nio.charset.StandardCharsets;

/**
 * Lists the first {@value #SIZE} bytes of each version of the PROXY protocol header. No leasequery
 * and no TLS record starts with them.
 */
enum ProxySignature {
  V1("PROXY"),
  V2("\r\n\r\n\0");

  static final int SIZE = 5;

  private final String text;

  ProxySignature(String text) {
    this.text = text;
  }

  /** Returns true if the input starts with this signature, or is shorter and could. */
  boolean matchesStartOf(ByteBuf in) {
    int size = Math.min(SIZE, in.readableBytes());
    return text.startsWith(in.toString(in.readerIndex(), size, StandardCharsets.ISO_8859_1));
  }
}

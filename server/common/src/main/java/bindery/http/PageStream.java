package bindery.http;

import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * Sends a {@link StreamedPage} in chunks, and keeps at most one of them in memory.
 *
 * <p>The status is sent with the first chunk, and a body that ends before that has a
 * Content-Length. After a later failure the last chunk is missing, so the client knows that the
 * body is incomplete. Only {@link #isClosed} may be called concurrently.
 */
// Nothing needs to wait for a close.
@SuppressWarnings("FutureReturnValueIgnored")
final class PageStream extends OutputStream implements StreamedPage.Output {
  private static final int CHUNK_BYTES = 64 << 10;

  private final Channel channel;
  private final ResponseWriter writer;
  private final StreamedPage page;
  private final HttpVersion clientVersion;
  private final ByteArrayOutputStream chunk = new ByteArrayOutputStream();
  private long waitNanosLeft;
  private boolean hasStarted;
  private boolean hasEnded;

  /** Creates a stream whose writes together wait at most {@code waitMax} for the client. */
  PageStream(
      Channel channel,
      ResponseWriter writer,
      StreamedPage page,
      HttpVersion clientVersion,
      Duration waitMax) {
    this.channel = channel;
    this.writer = writer;
    this.page = page;
    this.clientVersion = clientVersion;
    waitNanosLeft = waitMax.toNanos();
  }

  /** Runs the page's body, sends it, and closes the connection. Blocks. */
  void run() throws IOException {
    try {
      page.body().writeTo(this);
      if (!hasEnded) {
        finish();
      }
    } finally {
      fail(PageResponse.INTERNAL_ERROR); // does nothing if the response has ended
    }
  }

  private void finish() throws IOException {
    if (hasStarted) {
      flush();
      writeAndWait(LastHttpContent.EMPTY_LAST_CONTENT);
      channel.close();
    } else {
      writer.send(PageResponse.OK, page.type(), chunk.toByteArray());
    }
    hasEnded = true;
  }

  @Override
  public OutputStream body() {
    return this;
  }

  @Override
  public void fail(PageResponse error) {
    if (hasStarted) {
      abort();
    } else if (!hasEnded) {
      hasEnded = true;
      writer.send(error);
    }
  }

  private void abort() {
    hasEnded = true;
    channel.close();
  }

  @Override
  public boolean isClosed() {
    return !channel.isActive();
  }

  @Override
  public void write(int value) throws IOException {
    write(new byte[] {(byte) value}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int from, int count) throws IOException {
    for (int written = 0; written < count; ) {
      int size = Math.min(count - written, CHUNK_BYTES - chunk.size());
      chunk.write(bytes, from + written, size);
      written += size;
      if (chunk.size() == CHUNK_BYTES) {
        flush();
      }
    }
  }

  @Override
  public void flush() throws IOException {
    if (hasEnded) {
      throw new IOException("the response has ended");
    }
    if (!hasStarted) {
      hasStarted = true;
      HttpResponse response = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK);
      ResponseWriter.setHeaders(response, page.type());
      // HTTP/1.0 has no chunks, so its body ends with the connection.
      HttpUtil.setTransferEncodingChunked(response, !clientVersion.equals(HttpVersion.HTTP_1_0));
      writeAndWait(response);
    }
    if (chunk.size() > 0) {
      writeAndWait(new DefaultHttpContent(Unpooled.wrappedBuffer(chunk.toByteArray())));
      chunk.reset();
    }
  }

  private void writeAndWait(Object message) throws IOException {
    long startNanos = System.nanoTime();
    ChannelFuture written = channel.writeAndFlush(message);
    try {
      if (!written.await(waitNanosLeft, TimeUnit.NANOSECONDS) || !written.isSuccess()) {
        abort();
        throw new IOException("the client has disconnected or reads too slowly", written.cause());
      }
    } catch (InterruptedException e) {
      abort();
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the HTTP server is stopping");
    }
    waitNanosLeft -= System.nanoTime() - startNanos;
  }
}

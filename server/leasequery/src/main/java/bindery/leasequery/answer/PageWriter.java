package bindery.leasequery.answer;

import bindery.leasequery.stats.LeasequeryStats;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelProgressiveFuture;
import io.netty.channel.ChannelProgressiveFutureListener;
import io.netty.channel.ChannelProgressivePromise;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes the pages of one answer to its channel and reports how many bytes the socket has accepted.
 * Confined to the connection's event loop.
 */
// A listener on the promise handles the result of each write.
@SuppressWarnings("FutureReturnValueIgnored")
public final class PageWriter {
  private final Channel channel;
  private final LeasequeryStats stats;
  private final LongConsumer onProgress;
  private final Consumer<@Nullable Throwable> onPageWritten;
  private long submittedBytes;

  /**
   * Creates a writer.
   *
   * @param onProgress receives the total bytes that the socket has accepted
   * @param onPageWritten called for each page, with null on success or the cause of the failure
   */
  public PageWriter(
      Channel channel,
      LeasequeryStats stats,
      LongConsumer onProgress,
      Consumer<@Nullable Throwable> onPageWritten) {
    this.channel = channel;
    this.stats = stats;
    this.onProgress = onProgress;
    this.onPageWritten = onPageWritten;
  }

  /** Writes a page and takes ownership of its buffer. */
  public void write(ByteBuf page) {
    enqueue(page);
    channel.flush();
  }

  /** Like {@link #write}, but the caller flushes the channel. */
  void enqueue(ByteBuf page) {
    int size = page.readableBytes();
    long before = submittedBytes;
    submittedBytes += size;
    stats.outputBytes.addAndGet(size);
    ChannelProgressivePromise promise = channel.newProgressivePromise();
    promise.addListener(
        new ChannelProgressiveFutureListener() {
          @Override
          public void operationProgressed(
              ChannelProgressiveFuture future, long progress, long total) {
            onProgress.accept(before + progress);
          }

          @Override
          public void operationComplete(ChannelProgressiveFuture future) {
            stats.outputBytes.addAndGet(-size);
            if (future.isSuccess()) {
              onProgress.accept(before + size); // TLS reports no partial progress
            }
            onPageWritten.accept(future.cause());
          }
        });
    channel.write(page, promise);
  }
}

package bindery.leasequery.tcp;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPromise;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.socket.DuplexChannel;

/** Acts as a socket whose peer sends and reads only when the test says so, on a manual clock. */
final class SimulatedSocket extends EmbeddedChannel implements DuplexChannel {
  /** What the peer has sent and the server has not read. */
  final ByteBuf input = Unpooled.buffer();

  private boolean isReadWanted;
  private boolean isPeerReading;
  private boolean isFinSent;

  SimulatedSocket() {
    config().setAutoRead(false);
    isReadWanted = false;
    freezeTime();
  }

  /** Delivers at most this many bytes, if the server has asked for a read. */
  void deliver(int bytesMax) {
    if (isOpen() && isReadWanted && input.isReadable()) {
      isReadWanted = false;
      pipeline()
          .fireChannelRead(input.readBytes(Math.min(bytesMax, input.readableBytes())))
          .fireChannelReadComplete();
    }
  }

  void readOutput() {
    isPeerReading = true;
    unsafe().flush();
    isPeerReading = false;
  }

  @Override
  protected void doBeginRead() {
    isReadWanted = true;
  }

  @Override
  protected void doWrite(ChannelOutboundBuffer output) {
    while (isPeerReading && output.current() != null) {
      output.remove();
    }
  }

  @Override
  public boolean isInputShutdown() {
    return false;
  }

  @Override
  public boolean isOutputShutdown() {
    return isFinSent;
  }

  @Override
  public boolean isShutdown() {
    return false;
  }

  @Override
  public ChannelFuture shutdownInput() {
    return shutdownInput(newPromise());
  }

  @Override
  public ChannelFuture shutdownInput(ChannelPromise promise) {
    return promise.setSuccess();
  }

  @Override
  public ChannelFuture shutdown() {
    return shutdown(newPromise());
  }

  @Override
  public ChannelFuture shutdown(ChannelPromise promise) {
    return close(promise);
  }

  @Override
  public ChannelFuture shutdownOutput() {
    return shutdownOutput(newPromise());
  }

  @Override
  public ChannelFuture shutdownOutput(ChannelPromise promise) {
    isFinSent = true;
    return promise.setSuccess();
  }
}

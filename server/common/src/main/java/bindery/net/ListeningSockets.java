package bindery.net;

import io.netty.channel.Channel;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Closes listening sockets and waits until the kernel has released their ports. */
public final class ListeningSockets {
  private ListeningSockets() {}

  /**
   * Closes the channels that are still open. Unless the timeout expires, their ports refuse
   * connections when this returns. Blocks, so do not call it on an event loop.
   */
  public static void close(List<Channel> channels, Duration timeout) {
    long deadline = System.nanoTime() + timeout.toNanos();
    List<Future<Channel>> releases =
        channels.stream().filter(Channel::isOpen).map(ListeningSockets::release).toList();
    for (Future<Channel> release : releases) {
      release.awaitUninterruptibly(Math.max(1, deadline - System.nanoTime()), TimeUnit.NANOSECONDS);
    }
  }

  // Java closes the file descriptor of a registered channel only in the selector's next round.
  // Until then the kernel accepts connections, and resets them afterwards. A scheduled task runs
  // after that round; a task passed to execute() would run before it.
  private static Future<Channel> release(Channel channel) {
    Promise<Channel> released = channel.eventLoop().newPromise();
    channel
        .close()
        .addListener(
            closed -> {
              var unused =
                  channel
                      .eventLoop()
                      .schedule(() -> released.trySuccess(channel), 0, TimeUnit.NANOSECONDS);
            });
    return released;
  }
}

package bindery.kea.ha.listener;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.base.Scheduler;
import bindery.feeder.GapTracker;
import bindery.http.HostHeaderCheck;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.DefaultHttpRequest;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the timeout of a request, on a channel whose clock the test controls. */
final class KeaRequestFilterTest {
  private final EmbeddedChannel channel = new EmbeddedChannel();

  @BeforeEach
  void sendRequestHead() {
    InetSocketAddress listener = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    channel.freezeTime();
    channel
        .pipeline()
        .addLast(
            new KeaRequestFilter(
                new KeaRequestValidator(HostHeaderCheck.forListener(listener)),
                Optional.empty(),
                isAccepted -> {},
                new GapTracker(Scheduler.system())));
    HttpRequest head = new DefaultHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.POST, "/");
    head.headers().set("Host", "::1").set("Content-Type", "application/json");
    channel.writeInbound(head);
  }

  @AfterEach
  void close() {
    channel.finishAndReleaseAll();
  }

  private boolean isOpenAfter(int seconds) {
    channel.advanceTimeBy(seconds, TimeUnit.SECONDS);
    channel.runPendingTasks();
    return channel.isOpen();
  }

  @Test
  void request_bodyNeverArrives_closesTheConnectionAfter30Seconds() {
    assertThat(isOpenAfter(29)).isTrue();
    assertThat(isOpenAfter(1)).isFalse();
  }

  @Test
  void request_complete_keepsTheConnection() {
    channel.writeInbound(LastHttpContent.EMPTY_LAST_CONTENT);

    assertThat(isOpenAfter(60)).isTrue();
  }
}

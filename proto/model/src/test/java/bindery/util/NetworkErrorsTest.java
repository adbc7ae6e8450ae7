package bindery.util;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.EOFException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.UnresolvedAddressException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

final class NetworkErrorsTest {
  @Test
  void describe_wrappers_areSkipped() {
    Throwable reset = new SocketException("Connection reset");

    assertThat(NetworkErrors.describe(new CompletionException(new IOException(reset))))
        .isEqualTo("Connection reset");
    assertThat(NetworkErrors.describe(new RuntimeException("UNAVAILABLE: io exception", reset)))
        .isEqualTo("Connection reset");
  }

  @Test
  void describe_messageWithContext_isPreferredToItsCause() {
    assertThat(NetworkErrors.describe(new IOException("n2 is down", new TimeoutException())))
        .isEqualTo("n2 is down");
  }

  @Test
  void describe_withoutAMessage_explainsTheType() {
    assertThat(NetworkErrors.describe(new ExecutionException(new TimeoutException())))
        .isEqualTo("timed out");
    assertThat(NetworkErrors.describe(new ClosedChannelException()))
        .isEqualTo("the connection was closed");
    assertThat(NetworkErrors.describe(new IOException("parser got no bytes", new EOFException())))
        .isEqualTo("the connection was closed");
    assertThat(
            NetworkErrors.describe(new ConnectException().initCause(new ClosedChannelException())))
        .isEqualTo("cannot connect");
    assertThat(
            NetworkErrors.describe(
                new ConnectException().initCause(new UnresolvedAddressException())))
        .isEqualTo("unknown host (the DNS lookup failed)");
  }

  @Test
  void describe_bugWithoutAMessage_keepsItsClass() {
    assertThat(NetworkErrors.describe(new CompletionException(new IllegalStateException())))
        .isEqualTo("java.lang.IllegalStateException");
  }

  @Test
  void simplify_internalsOfLibraries_areRemoved() {
    assertThat(NetworkErrors.simplify("closed\nChannel Pipeline: [SslHandler#0, Tail#0]"))
        .isEqualTo("closed");
    assertThat(
            NetworkErrors.simplify("finishConnect(..) failed with error(-111): Connection refused"))
        .isEqualTo("Connection refused");
    assertThat(
            NetworkErrors.simplify("no reply: io.grpc.StatusRuntimeException: UNAVAILABLE: closed"))
        .isEqualTo("no reply: closed");
    assertThat(
            NetworkErrors.simplify(
                "DEADLINE_EXCEEDED: CallOptions deadline exceeded after 1.9s. [closed=[], open=[]]"))
        .isEqualTo("timed out");
    assertThat(NetworkErrors.simplify("n1.example.net: TLS: refused"))
        .isEqualTo("n1.example.net: TLS: refused");
  }
}

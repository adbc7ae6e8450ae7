package bindery.console;

import bindery.http.StreamedPage;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import java.io.IOException;
import java.util.function.Supplier;

/**
 * Sends the responses of one lookup as JSON lines, until the client disconnects or loses access.
 * Only {@link #isEnded} may be called concurrently.
 */
final class ResponseLines {
  private static final JsonFormat.Printer JSON =
      JsonFormat.printer()
          .preservingProtoFieldNames()
          .includingDefaultValueFields()
          .omittingInsignificantWhitespace();

  private final StreamedPage.Output output;
  private final Supplier<AccessDecision> access;
  private volatile boolean hasFailed;

  ResponseLines(StreamedPage.Output output, Supplier<AccessDecision> access) {
    this.output = output;
    this.access = access;
  }

  void send(Message response) {
    try {
      writeIfAllowed(JSON.print(response));
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("a lookup response has no JSON form", e);
    }
  }

  /** Sends a file in Base64 as the last line. */
  void sendFile(byte[] content) {
    writeIfAllowed(JsonNodeFactory.instance.objectNode().put("file", content).toString());
  }

  private void writeIfAllowed(String line) {
    access.get().denial().ifPresentOrElse(this::fail, () -> write(line));
  }

  /** Sends an error as the last line. */
  void fail(String message) {
    write(JsonNodeFactory.instance.objectNode().put("error", message).toString());
    hasFailed = true;
  }

  /** Returns true if nothing more can be sent, so that the lookup should stop. */
  boolean isEnded() {
    return hasFailed || output.isClosed();
  }

  private void write(String line) {
    if (hasFailed) {
      return;
    }
    try {
      output.write(line + "\n");
    } catch (IOException e) {
      hasFailed = true;
    }
  }
}

package bindery.console;

import bindery.http.StreamedPage;
import bindery.lookup.LookupException;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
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
  private final Writer text;
  private volatile boolean hasFailed;

  /** Writes a file to a stream. */
  interface FileContent {
    void writeTo(OutputStream out) throws IOException;
  }

  private interface Line {
    void write() throws IOException;
  }

  ResponseLines(StreamedPage.Output output, Supplier<AccessDecision> access) {
    this.output = output;
    this.access = access;
    text = new BufferedWriter(new OutputStreamWriter(output.body(), StandardCharsets.UTF_8));
  }

  void send(Message response) {
    writeIfAllowed(() -> JSON.appendTo(response, text));
  }

  /** Sends a whole result, and then its file in Base64 as the last line. */
  void sendWithFile(Message result, FileContent content) {
    send(result);
    writeIfAllowed(
        () -> {
          text.append("{\"file\":\"").flush();
          try (OutputStream encoded = Base64.getEncoder().wrap(output.body())) {
            content.writeTo(encoded);
          }
          text.write("\"}");
        });
  }

  private void writeIfAllowed(Line line) {
    access.get().denial().ifPresentOrElse(denial -> fail(error(denial)), () -> write(line));
  }

  /** Sends an error as the last line. */
  void fail(LookupException failure) {
    ObjectNode error = error(String.valueOf(failure.getMessage()));
    failure
        .historySearch()
        .ifPresent(search -> error.put("history", search.value()).put("at", search.time()));
    fail(error);
  }

  private void fail(ObjectNode error) {
    write(() -> text.write(error.toString()));
    hasFailed = true;
  }

  private static ObjectNode error(String message) {
    return JsonNodeFactory.instance.objectNode().put("error", message);
  }

  /** Returns true if nothing more can be sent, so that the lookup should stop. */
  boolean isEnded() {
    return hasFailed || output.isClosed();
  }

  private void write(Line line) {
    if (hasFailed) {
      return;
    }
    try {
      line.write();
      text.append('\n').flush();
    } catch (InvalidProtocolBufferException e) {
      throw new IllegalStateException("a lookup response has no JSON form", e);
    } catch (IOException e) {
      hasFailed = true;
    }
  }
}

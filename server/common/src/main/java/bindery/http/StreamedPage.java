package bindery.http;

import java.io.IOException;
import java.io.OutputStream;

/**
 * Holds a response whose body is sent while it is computed, normally with status 200. The client
 * cancels it by closing the connection.
 *
 * @param type the media type
 */
public record StreamedPage(String type, Body body) implements Page {
  /** Computes the body. Runs on its own thread and may block. */
  @FunctionalInterface
  public interface Body {
    void writeTo(Output output) throws IOException;
  }

  /** Sends the parts of a body to the client. */
  public interface Output {
    /**
     * Returns the buffered body, which needs no final flush and ignores a close. A write blocks
     * until the socket accepts it, and throws if the client has left or reads too slowly.
     */
    OutputStream body();

    /** Sends this response instead. If a part of the body was already sent, it stays incomplete. */
    void fail(PageResponse error);

    boolean isClosed();
  }
}

package bindery.http;

import java.io.IOException;

/**
 * Holds a response with status 200 whose body is sent while it is computed. The client cancels it
 * by closing the connection.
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
    /** Blocks until the socket accepts the text; throws if the client left or stopped reading. */
    void write(String text) throws IOException;

    boolean isClosed();
  }
}

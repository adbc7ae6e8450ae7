package bindery.command;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Pipe;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Wraps standard output and records the first write error, whose cause a {@code PrintWriter} would
 * swallow. Not thread-safe.
 */
public final class StandardOutput extends FilterOutputStream {
  private @Nullable IOException failure;

  public StandardOutput() {
    this(new FileOutputStream(FileDescriptor.out));
  }

  public StandardOutput(OutputStream target) {
    super(target);
  }

  @Override
  public void write(int b) throws IOException {
    write(new byte[] {(byte) b}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    try {
      out.write(bytes, offset, length);
    } catch (IOException e) {
      failure = failure == null ? e : failure;
      throw e;
    }
  }

  Optional<IOException> failure() {
    return Optional.ofNullable(failure);
  }

  /** Returns true if writing failed because the reader, such as {@code head}, closed the pipe. */
  boolean isBrokenPipe() {
    return failure != null && String.valueOf(failure.getMessage()).equals(brokenPipeMessage());
  }

  // The JDK has no exception type for EPIPE and localizes its message, so break a pipe to see it.
  private static String brokenPipeMessage() {
    try {
      Pipe pipe = Pipe.open();
      try (Pipe.SinkChannel sink = pipe.sink()) {
        pipe.source().close();
        sink.write(ByteBuffer.allocate(1));
      }
      throw new IllegalStateException("writing to a pipe without a reader did not fail");
    } catch (IOException e) {
      return String.valueOf(e.getMessage());
    }
  }
}

package bindery.cli.print;

import bindery.command.ExitCode;
import bindery.wire.ClientData;
import bindery.wire.LeaseQuery;
import java.io.BufferedWriter;
import java.io.PrintWriter;
import java.util.OptionalLong;

/**
 * Streams the bindings of leasequery answers to the output in bounded memory; subclasses define the
 * format. Does not close the target writer.
 */
public abstract class BindingWriter implements AutoCloseable {
  private static final int BUFFER_CHARS = 64 << 10;
  private static final int BINDINGS_PER_CHECK = 256;

  private final PrintWriter target;
  private final PrintWriter out;
  private long bindings;

  /**
   * The query and server that produced a binding.
   *
   * @param baseTime the reference for its times, in seconds since 2000; empty if not sent
   * @param server empty unless answers are merged
   */
  public record Origin(LeaseQuery query, OptionalLong baseTime, String server) {}

  BindingWriter(PrintWriter target) {
    this.target = target;
    out = new PrintWriter(new BufferedWriter(target, BUFFER_CHARS));
  }

  /** Thrown when the reader of standard output, such as {@code head}, has closed it. */
  public static final class OutputClosedException extends RuntimeException {}

  /** Writes a binding or part of one, or throws {@link OutputClosedException}. */
  public final void writeBinding(Origin origin, ClientData data) {
    write(origin, data);
    bindings++;
    if (bindings % BINDINGS_PER_CHECK == 0) {
      out.flush();
      if (target.checkError()) {
        throw new OutputClosedException();
      }
    }
  }

  final PrintWriter out() {
    return out;
  }

  abstract void write(Origin origin, ClientData data);

  /**
   * Returns true if an interrupted answer may be written again from the start; see {@code
   * AnswerReceiver.restarts}.
   */
  public boolean allowsRestart() {
    return false;
  }

  /** Describes the received data that could not be written; empty if there is none. */
  public String omissionMessage() {
    return "";
  }

  void writePending() {}

  /** Writes what follows the last binding, given the exit code of the queries. */
  void writeTrailer(ExitCode exitCode) {}

  public final void flush() {
    out.flush();
  }

  /** Completes the output after the last query, given the exit code of the queries. */
  public final void finish(ExitCode exitCode) {
    writePending();
    writeTrailer(exitCode);
    out.flush();
  }

  /** Writes the pending bindings, but not the trailer. */
  @Override
  public final void close() {
    writePending();
    out.flush();
  }
}

package bindery.raft.ratis;

import bindery.log.v1.Command;
import com.google.protobuf.CodedOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;

/**
 * Wraps a parsed command as a Ratis message for the local leader's log.
 *
 * <p>It is passed by reference within the process. The state machine accepts no other message type,
 * so only commands that a member has parsed enter the log.
 */
public final class CommandMessage implements Message {
  private final Command command;
  private final byte[] encoded;
  private volatile boolean logged;

  /** Wraps a command that has no timestamp yet, and takes ownership of {@code encoded}. */
  public CommandMessage(Command command, byte[] encoded) {
    this.command = command;
    this.encoded = encoded;
  }

  @Override
  public ByteString getContent() {
    return UnsafeByteOperations.unsafeWrap(encoded);
  }

  public Command command() {
    return command;
  }

  Command withTimestamp(long proposedAtMillis) {
    return command.toBuilder().setProposedAtMillis(proposedAtMillis).build();
  }

  /** Returns the encoding plus the timestamp field, which parses to {@link #withTimestamp}. */
  ByteString encodeWithTimestamp(long proposedAtMillis) {
    int stampSize =
        CodedOutputStream.computeUInt64Size(
            Command.PROPOSED_AT_MILLIS_FIELD_NUMBER, proposedAtMillis);
    byte[] all = new byte[encoded.length + stampSize];
    System.arraycopy(encoded, 0, all, 0, encoded.length);
    try {
      CodedOutputStream stamp = CodedOutputStream.newInstance(all, encoded.length, stampSize);
      stamp.writeUInt64(Command.PROPOSED_AT_MILLIS_FIELD_NUMBER, proposedAtMillis);
      stamp.flush();
    } catch (IOException e) {
      throw new UncheckedIOException("bug: the buffer for the command's timestamp is too small", e);
    }
    return UnsafeByteOperations.unsafeWrap(all);
  }

  void markLogged() {
    logged = true;
  }

  /**
   * Returns whether the command may be in the log; if so, its outcome is unknown until it is
   * applied.
   */
  public boolean mayBeLogged() {
    return logged;
  }
}

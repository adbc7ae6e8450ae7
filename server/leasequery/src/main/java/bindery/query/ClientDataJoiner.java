package bindery.query;

import bindery.model.OptionCode;
import bindery.wire.Frame;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Optional;

/**
 * Joins the messages of an answer about one client and link into the single message of a UDP reply.
 * The result is the first message, with the leases of all and the most recent CLT.
 */
final class ClientDataJoiner {
  private static final int OPTION_HEADER = Frame.OPTION_HEADER_SIZE;

  private ClientDataJoiner() {}

  /**
   * Returns the message without its size; empty if it would exceed the maximum size of a message.
   *
   * @param page starts with the frames that {@link Answer} wrote, whose last option is CLIENT_DATA
   * @param bindings the number of frames with client data
   */
  static Optional<byte[]> join(byte[] page, int bindings) {
    ByteBuffer frames = ByteBuffer.wrap(page);
    int firstEnd = frameEnd(frames, 0);
    if (bindings <= 1) {
      return Optional.of(Arrays.copyOfRange(page, Frame.PREFIX_SIZE, firstEnd));
    }
    int firstData = clientData(frames, 0);
    int firstAge = find(frames, firstData + OPTION_HEADER, OptionCode.CLT_TIME) + OPTION_HEADER;
    ByteArrayOutputStream leases = new ByteArrayOutputStream();
    int frame = firstEnd;
    for (int i = 1; i < bindings; i++) {
      int end = frameEnd(frames, frame);
      for (int at = clientData(frames, frame) + OPTION_HEADER; at < end; at = next(frames, at)) {
        int code = frames.getChar(at);
        if (code == OptionCode.IA_ADDRESS || code == OptionCode.IA_PREFIX) {
          leases.write(page, at, next(frames, at) - at);
        } else if (code == OptionCode.CLT_TIME
            && Integer.compareUnsigned(frames.getInt(at + OPTION_HEADER), frames.getInt(firstAge))
                < 0) {
          frames.putInt(firstAge, frames.getInt(at + OPTION_HEADER));
        }
      }
      frame = end;
    }
    int size = firstEnd - Frame.PREFIX_SIZE + leases.size();
    if (size > Frame.MESSAGE_SIZE_MAX) {
      return Optional.empty();
    }
    frames.putChar(firstData + 2, (char) (frames.getChar(firstData + 2) + leases.size()));
    return Optional.of(
        ByteBuffer.allocate(size)
            .put(page, Frame.PREFIX_SIZE, firstEnd - Frame.PREFIX_SIZE)
            .put(leases.toByteArray())
            .array());
  }

  private static int frameEnd(ByteBuffer frames, int frame) {
    return frame + Frame.PREFIX_SIZE + frames.getChar(frame);
  }

  private static int clientData(ByteBuffer frames, int frame) {
    return find(frames, frame + Frame.PREFIX_SIZE + Frame.HEADER_SIZE, OptionCode.CLIENT_DATA);
  }

  private static int find(ByteBuffer frames, int from, int code) {
    int at = from;
    while (frames.getChar(at) != code) {
      at = next(frames, at);
    }
    return at;
  }

  private static int next(ByteBuffer frames, int option) {
    return option + OPTION_HEADER + frames.getChar(option + 2);
  }
}

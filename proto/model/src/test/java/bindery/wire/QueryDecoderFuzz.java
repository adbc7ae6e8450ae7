package bindery.wire;

import java.util.Arrays;

/**
 * Fuzzes the query decoder. Any input must be a query, or be refused or discarded with a reason. A
 * query must survive a round trip through the encoder, and a relayed reply must have the predicted
 * size.
 */
public final class QueryDecoderFuzz {
  private QueryDecoderFuzz() {}

  /** Decodes the input, a message without a size prefix, as both TCP and UDP. */
  public static void fuzzerTestOneInput(byte[] input) {
    checkTcp(input);
    checkUdp(input);
  }

  private static void checkUdp(byte[] input) {
    try {
      RelayPath path = RelayPath.read(input);
      Incoming incoming = QueryDecoder.decodeDatagram(path.message().toArray(), WireVectors.SERVER);
      if (incoming instanceof Incoming.Query request) {
        check(!request.query().type().isBulk(), "a bulk query in a datagram");
        check(!request.query().baseTimeRequested(), "a base-time in a datagram");
      }
      byte[] reply = new byte[Frame.HEADER_SIZE];
      check(
          path.wrap(reply).length == path.overhead() + reply.length,
          "the size differs from the predicted size");
    } catch (MalformedMessageException e) {
      check(!String.valueOf(e.getMessage()).isEmpty(), "malformed without a reason");
    }
  }

  private static void checkTcp(byte[] input) {
    Incoming incoming = QueryDecoder.decode(input, WireVectors.SERVER);
    if (incoming instanceof Incoming.Query request) {
      byte[] frame = QueryEncoder.encode(request.query());
      byte[] message = Arrays.copyOfRange(frame, 2, frame.length);
      Incoming again = QueryDecoder.decode(message, WireVectors.SERVER);
      check(again.equals(incoming), incoming + " became " + again);
    } else if (incoming instanceof Incoming.Refused refused) {
      check(refused.status().code().code() != 0, "refused with Success");
    } else if (incoming instanceof Incoming.Discard discard) {
      check(!discard.reason().isEmpty(), "discarded without a reason");
    }
  }

  private static void check(boolean condition, String failureMessage) {
    if (!condition) {
      throw new AssertionError(failureMessage);
    }
  }
}

package bindery.deploy.query;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.deploy.judge.TsharkDecoder;
import bindery.deploy.judge.TsharkDecoder.DecodedPacket;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that tshark decodes every kind of answer in the protocol transcripts. It is expected to
 * report the empty DONE and the REPLY to STARTTLS (RFC 7653 9.1) as malformed, because it knows
 * neither on this kind of connection.
 */
@Tag("main-path")
final class TranscriptTsharkIT {
  private static final Path TRANSCRIPTS =
      Path.of("..", "server", "src", "test", "resources", "transcripts");
  private static final int PORT = 547;
  private static final int EMPTY_DONE_LENGTH = 6;
  private static final int REPLY = 7;

  // The index of each transcript's first frame among the decoded packets.
  private static final Map<String, Integer> firstFrames = new HashMap<>();
  private static List<DecodedPacket> packets = List.of();

  static List<String> names() throws IOException {
    try (Stream<Path> files = Files.list(TRANSCRIPTS)) {
      List<String> names = new ArrayList<>();
      for (Path file : files.sorted().toList()) {
        String name = file.getFileName().toString();
        if (!frames(name).isEmpty()) { // one has only UDP, and one has no answers
          names.add(name);
        }
      }
      return names;
    }
  }

  /** Returns the TCP answer messages of a transcript, each with its length prefix. */
  private static List<byte[]> frames(String name) throws IOException {
    List<byte[]> frames = new ArrayList<>();
    String heading = "";
    for (String line : Files.readAllLines(TRANSCRIPTS.resolve(name))) {
      boolean isMessage = heading.startsWith("answer,");
      if (!line.isEmpty() && !line.startsWith(" ")) {
        heading = line;
      } else if (isMessage && line.matches("  [0-9a-f]+")) {
        byte[] message = HexFormat.of().parseHex(line.strip());
        frames.add(
            ByteBuffer.allocate(2 + message.length)
                .putShort((short) message.length)
                .put(message)
                .array());
      }
    }
    return frames;
  }

  // Decode everything in one run, because starting tshark takes longer than decoding.
  @BeforeAll
  static void decodeAll(@TempDir Path directory) throws IOException, InterruptedException {
    List<byte[]> all = new ArrayList<>();
    for (String name : names()) {
      firstFrames.put(name, all.size());
      all.addAll(frames(name));
    }
    packets = TsharkDecoder.decode(directory, PORT, all);
    assertThat(packets).hasSameSizeAs(all);
  }

  @ParameterizedTest
  @MethodSource("names")
  void transcriptAnswers_areDecodedByTshark(String name) throws IOException {
    List<byte[]> frames = frames(name);
    int first = Objects.requireNonNull(firstFrames.get(name));

    for (int i = 0; i < frames.size(); i++) {
      byte[] frame = frames.get(i);
      DecodedPacket packet = packets.get(first + i);
      boolean isUnknownToTshark =
          (frame.length == EMPTY_DONE_LENGTH && frame[2] == 16) || frame[2] == REPLY;
      assertThat(packet.length()).isEqualTo(frame.length);
      assertThat(packet.messageType()).as("message %s of %s", i, name).isEqualTo(frame[2] & 0xff);
      assertThat(packet.malformed()).as("message %s of %s", i, name).isEqualTo(isUnknownToTshark);
    }
  }
}

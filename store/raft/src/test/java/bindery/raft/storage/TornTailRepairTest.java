package bindery.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.server.RaftServerConfigKeys.Log.CorruptionPolicy;
import org.apache.ratis.server.raftlog.segmented.LogSegment;
import org.apache.ratis.server.raftlog.segmented.LogSegmentPath;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.SizeInBytes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a torn write in the open segment is truncated, and that other damage is refused. */
class TornTailRepairTest {
  private static final int ENTRY_MAX = 1 << 20;
  private static final int PADDING = 16 << 10;

  @TempDir private Path directory = Path.of("");
  // frame offsets, and the end of the last frame
  private final List<Integer> starts = new ArrayList<>();

  private byte[] segment(int... sizes) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write("RaftLog1".getBytes(StandardCharsets.US_ASCII));
    starts.clear();
    for (int i = 0; i < sizes.length; i++) {
      starts.add(out.size());
      byte[] data = new byte[sizes[i]];
      new Random(i).nextBytes(data);
      LogEntryProto entry =
          LogEntryProto.newBuilder()
              .setTerm(1)
              .setIndex(i)
              .setStateMachineLogEntry(
                  StateMachineLogEntryProto.newBuilder().setLogData(ByteString.copyFrom(data)))
              .build();
      ByteArrayOutputStream frame = new ByteArrayOutputStream();
      entry.writeDelimitedTo(frame);
      CRC32C checksum = new CRC32C();
      checksum.update(frame.toByteArray());
      out.write(frame.toByteArray());
      out.write(ByteBuffer.allocate(4).putInt((int) checksum.getValue()).array());
    }
    starts.add(out.size());
    out.write(new byte[PADDING]);
    return out.toByteArray();
  }

  private Path file(byte[] bytes) throws IOException {
    return Files.write(directory.resolve("log_inprogress_0"), bytes);
  }

  private static int entries(Path file) throws IOException {
    LogSegmentPath segment = LogSegmentPath.matchLogSegment(file);
    assertThat(segment).isNotNull();
    return LogSegment.readSegmentFile(
        file.toFile(),
        segment.getStartEnd(),
        SizeInBytes.valueOf(ENTRY_MAX),
        CorruptionPolicy.EXCEPTION,
        null,
        entry -> {});
  }

  @Test
  void truncate_intactSegment_changesNothing() throws IOException {
    byte[] intact = segment(700, 3_000, 90);
    Path file = file(intact);
    truncate(file);
    assertThat(file).hasBinaryContent(intact);
    assertThat(entries(file)).isEqualTo(3);
  }

  @Test
  void truncate_sectorOfLastWriteMissing_removesThatWrite() throws IOException {
    byte[] bytes = segment(700, 3_000, 90);
    int sector = (starts.get(1) / 512 + 2) * 512;
    Arrays.fill(bytes, sector, sector + 512, (byte) 0);
    Path file = file(bytes);
    assertThatThrownBy(() -> entries(file)).isInstanceOf(IOException.class);
    truncate(file);
    assertThat(Files.size(file)).isEqualTo(starts.get(1).longValue());
    assertThat(entries(file)).isEqualTo(1);
  }

  @Test
  void truncate_startOfLastWriteMissing_removesThatWrite() throws IOException {
    byte[] bytes = segment(700, 3_000, 90);
    int offset = starts.get(1);
    Arrays.fill(bytes, offset, (offset / 512 + 1) * 512, (byte) 0);
    Path file = file(bytes);
    assertThatThrownBy(() -> entries(file)).hasMessageContaining("after the terminator");
    truncate(file);
    assertThat(entries(file)).isEqualTo(1);
  }

  @Test
  void truncate_fileEndsWithinLastEntry_removesThatEntry() throws IOException {
    byte[] bytes = segment(700, 3_000);
    Path file = file(Arrays.copyOf(bytes, starts.get(2) - 100));
    truncate(file);
    assertThat(entries(file)).isEqualTo(1);
  }

  @Test
  void truncate_firstEntryTorn_keepsTheHeader() throws IOException {
    byte[] bytes = segment(3_000);
    Arrays.fill(bytes, 1_024, 1_536, (byte) 0);
    Path file = file(bytes);
    truncate(file);
    assertThat(entries(file)).isZero();
  }

  // A power cut does not change existing bytes, so the entry may have been acknowledged.
  @Test
  void truncate_corruptEntry_failsWithFileAndOffset() throws IOException {
    for (int entry = 0; entry < 3; entry++) {
      byte[] bytes = segment(700, 3_000, 90);
      bytes[starts.get(entry) + 50] ^= 4;
      Path file = file(bytes);
      assertThatThrownBy(() -> truncate(file))
          .hasMessageContainingAll(
              file.toString(), "damaged at byte " + starts.get(entry), "acknowledged");
      assertThat(file).hasBinaryContent(bytes);
    }
  }

  // Ratis would treat it as a partial last entry and drop all entries.
  @Test
  void truncate_corruptLengthPastEndOfFile_fails() throws IOException {
    byte[] bytes = segment(700, 3_000, 90);
    bytes[starts.get(0) + 1] ^= (byte) 0x80;
    Path file = file(bytes);
    assertThat(entries(file)).isZero();
    assertThatThrownBy(() -> truncate(file)).hasMessageContaining("damaged");
  }

  private static void truncate(Path file) throws IOException {
    TornTailRepair.Tear tear = TornTailRepair.find(file, ENTRY_MAX).orElse(null);
    if (tear != null) {
      tear.truncate();
    }
  }
}

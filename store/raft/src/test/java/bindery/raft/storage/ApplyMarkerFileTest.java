package bindery.raft.storage;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ApplyMarkerFileTest {
  @Test
  void begin_sameEntryInConsecutiveRuns_countsTheRuns(@TempDir Path data) throws IOException {
    assertInterruptedRun(data, 7, 1);
    assertInterruptedRun(data, 7, 2);
    assertInterruptedRun(data, 8, 1);
  }

  @Test
  void end_afterAnInterruptedRun_clearsEntryAndCount(@TempDir Path data) throws IOException {
    assertInterruptedRun(data, 7, 1);
    try (ApplyMarkerFile marker = ApplyMarkerFile.open(data)) {
      marker.begin(7);
      marker.end();
    }

    assertThat(ApplyMarkerFile.readInterruptedIndex(data)).isZero();
    assertInterruptedRun(data, 7, 1);
  }

  private static void assertInterruptedRun(Path data, long index, long runs) throws IOException {
    try (ApplyMarkerFile marker = ApplyMarkerFile.open(data)) {
      marker.begin(index);

      assertThat(data.resolve("applying"))
          .hasBinaryContent(ByteBuffer.allocate(16).putLong(index).putLong(runs).array());
    }
  }
}

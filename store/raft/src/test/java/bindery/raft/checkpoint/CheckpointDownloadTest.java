package bindery.raft.checkpoint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import bindery.base.Sha256;
import bindery.peer.v1.Checkpoint;
import bindery.peer.v1.CheckpointFile;
import bindery.peer.v1.Chunk;
import bindery.peer.v1.FetchChunk;
import com.google.protobuf.ByteString;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.thirdparty.io.grpc.Status;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CheckpointDownloadTest {
  private static final int CHUNK = 1 << 20;

  private final byte[] content = new byte[2 * CHUNK + 17];
  private final AtomicLong nanos = new AtomicLong();

  CheckpointDownloadTest() {
    new Random(7).nextBytes(content);
  }

  @Test
  void downloadTo_intactFiles_matchTheSource(@TempDir Path directory) throws Exception {
    Checkpoint checkpoint =
        Checkpoint.newBuilder()
            .addFiles(file("rows-1/000012.sst", content))
            .addFiles(file("generation", new byte[0]))
            .build();
    new CheckpointDownload(this::chunk, checkpoint, () -> false, nanos::get)
        .downloadTo(directory, 0);
    assertThat(Files.readAllBytes(directory.resolve("rows-1/000012.sst"))).isEqualTo(content);
    assertThat(directory.resolve("generation")).isEmptyFile();
  }

  @Test
  void downloadTo_brokenConnection_resumesAtSameOffset(@TempDir Path directory) throws Exception {
    AtomicInteger calls = new AtomicInteger();
    List<Long> offsets = new ArrayList<>();
    CheckpointDownload.ChunkSource flaky =
        request -> {
          offsets.add(request.getOffset());
          if (calls.incrementAndGet() % 2 == 0) {
            throw Status.UNAVAILABLE.asRuntimeException();
          }
          return chunk(request);
        };
    Checkpoint checkpoint = Checkpoint.newBuilder().addFiles(file("a", content)).build();
    new CheckpointDownload(flaky, checkpoint, () -> false, nanos::get).downloadTo(directory, 0);
    assertThat(Files.readAllBytes(directory.resolve("a"))).isEqualTo(content);
    assertThat(offsets).containsExactly(0L, (long) CHUNK, (long) CHUNK, 2L * CHUNK, 2L * CHUNK);
  }

  @Test
  void downloadTo_sourceFallsSilent_givesUpAfterTwentySeconds(@TempDir Path directory) {
    AtomicInteger calls = new AtomicInteger();
    CheckpointDownload.ChunkSource silent =
        request -> {
          calls.incrementAndGet();
          nanos.addAndGet(TimeUnit.SECONDS.toNanos(15));
          throw Status.UNAVAILABLE.asRuntimeException();
        };
    Checkpoint checkpoint = Checkpoint.newBuilder().addFiles(file("a", content)).build();

    assertThatThrownBy(
            () ->
                new CheckpointDownload(silent, checkpoint, () -> false, nanos::get)
                    .downloadTo(directory, 0))
        .hasMessageContaining("UNAVAILABLE");
    assertThat(calls).hasValue(2);
  }

  @Test
  void downloadTo_checkpointNotFound_fails(@TempDir Path directory) {
    Checkpoint checkpoint = Checkpoint.newBuilder().addFiles(file("a", content)).build();
    assertThatThrownBy(
            () ->
                new CheckpointDownload(
                        request -> {
                          throw Status.NOT_FOUND.asRuntimeException();
                        },
                        checkpoint,
                        () -> false,
                        nanos::get)
                    .downloadTo(directory, 0))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("cannot fetch checkpoint file a at offset 0");
  }

  @Test
  void downloadTo_hashMismatch_fails(@TempDir Path directory) {
    byte[] corrupted = content.clone();
    corrupted[CHUNK + 1] ^= 1;
    Checkpoint checkpoint = Checkpoint.newBuilder().addFiles(file("a", corrupted)).build();
    assertThatThrownBy(
            () ->
                new CheckpointDownload(this::chunk, checkpoint, () -> false, nanos::get)
                    .downloadTo(directory, 0))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("does not match its announced SHA-256");
  }

  @Test
  void downloadTo_fileShorterThanAnnounced_fails(@TempDir Path directory) {
    Checkpoint checkpoint =
        Checkpoint.newBuilder()
            .addFiles(file("a", content).toBuilder().setSize(content.length + 1))
            .build();
    assertThatThrownBy(
            () ->
                new CheckpointDownload(this::chunk, checkpoint, () -> false, nanos::get)
                    .downloadTo(directory, 0))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("does not have the announced size");
  }

  @Test
  void downloadTo_pathOutsideDirectory_fails(@TempDir Path directory) {
    for (String path : List.of("../evil", "/etc/evil", "", ".", "a/../../evil")) {
      Checkpoint checkpoint = Checkpoint.newBuilder().addFiles(file(path, content)).build();
      assertThatThrownBy(
              () ->
                  new CheckpointDownload(this::chunk, checkpoint, () -> false, nanos::get)
                      .downloadTo(directory, 0))
          .as(path)
          .isInstanceOf(IOException.class)
          .hasMessageContaining("outside its directory");
    }
  }

  @Test
  void downloadTo_notEnoughSpace_failsBeforeFetching(@TempDir Path directory) {
    Checkpoint checkpoint =
        Checkpoint.newBuilder()
            .addFiles(file("a", content).toBuilder().setSize(Long.MAX_VALUE / 2))
            .build();
    assertThatThrownBy(
            () ->
                new CheckpointDownload(this::chunk, checkpoint, () -> false, nanos::get)
                    .downloadTo(directory, 0))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("expected 1.2 times");
  }

  private static CheckpointFile file(String path, byte[] content) {
    return CheckpointFile.newBuilder()
        .setPath(path)
        .setSize(content.length)
        .setSha256(ByteString.copyFrom(Sha256.newDigest().digest(content)))
        .build();
  }

  private Chunk chunk(FetchChunk request) {
    int from = (int) request.getOffset();
    int to = Math.min(content.length, from + CHUNK);
    return Chunk.newBuilder()
        .setOctets(ByteString.copyFrom(Arrays.copyOfRange(content, from, to)))
        .build();
  }
}

package bindery.deploy.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that the API, Raft log and peer protos are backward compatible with the recorded ones. The
 * log's proto of 1.0.0 has every field of the earlier releases, so this also keeps their data
 * readable.
 */
final class ProtocolKeptIT {
  private static final Path RELEASED =
      Path.of("..", "server", "src", "test", "resources", "released");
  private static final Path CURRENT = Path.of("..", "proto", "api", "src", "main", "protobuf");

  @TempDir private Path directory = Path.of("");

  /** Returns the proto directory of each release whose interfaces are recorded. */
  static List<Path> released() throws IOException {
    try (Stream<Path> levels = Files.list(RELEASED)) {
      return levels.map(level -> level.resolve("proto")).filter(Files::isDirectory).toList();
    }
  }

  private SortedSet<String> missingLines(Path current, Path baseline) throws Exception {
    SortedSet<String> missing = new TreeSet<>(ProtoSchemaListing.list(baseline, directory));
    assertThat(missing).hasSizeGreaterThan(100);
    missing.removeAll(ProtoSchemaListing.list(current, directory));
    return missing;
  }

  @ParameterizedTest
  @MethodSource("released")
  void releasedProtocol_isStillSupported(Path baseline) throws Exception {
    assertThat(baseline.resolve("bindery/log/v1/log.proto")).exists();
    // Only members of 1.0.0 used these two fields, and they cannot run beside this version.
    assertThat(missingLines(CURRENT, baseline))
        .allMatch(line -> line.matches("bindery\\.peer\\.v1\\.HelloRequest [34] .*"));
  }

  /** Each row has an incompatible change to feed.proto and the one schema line that it removes. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          uint64 cltt = 2;                | reserved 2;                     | bindery.v1.Exchange 2 cltt: uint64
          uint64 cltt = 2;                | uint64 cltt = 102;              | bindery.v1.Exchange 2 cltt: uint64
          uint64 cltt = 2;                | uint64 clt = 2;                 | bindery.v1.Exchange 2 cltt: uint64
          uint64 cltt = 2;                | sint64 cltt = 2;                | bindery.v1.Exchange 2 cltt: uint64
          optional uint64 subnet_id = 4;  | uint64 subnet_id = 4;           | bindery.v1.Exchange 4 subnet_id: optional uint64
          repeated RelayHop relays = 5;   | RelayHop relays = 5;            | bindery.v1.Exchange 5 relays: repeated .bindery.v1.RelayHop
          DECLINED = 2;                   | DECLINED = 5;                   | bindery.v1.EndReason 2 DECLINED
          rpc Stream(stream FeedRequest)  | rpc Stream(FeedRequest)         | bindery.v1.Feed/Stream: stream .bindery.v1.FeedRequest to stream .bindery.v1.FeedResponse
          rpc DeleteLink(                 | rpc RemoveLink(                 | bindery.v1.Feed/DeleteLink: .bindery.v1.DeleteLinkRequest to .bindery.v1.DeleteLinkResponse
          """)
  void incompatibleChange_isDetected(String before, String after, String missing) throws Exception {
    Path file = Path.of("bindery", "v1", "feed.proto");
    String text = Files.readString(CURRENT.resolve(file));
    assertThat(text).contains(before);
    Path baseline = Files.createDirectory(directory.resolve("kept"));
    Path changed = Files.createDirectory(directory.resolve("changed"));
    Files.writeString(baseline.resolve("feed.proto"), text);
    Files.writeString(changed.resolve("feed.proto"), text.replace(before, after));

    assertThat(missingLines(changed, baseline)).containsExactly(missing);
    assertThat(missingLines(baseline, baseline)).isEmpty();
  }
}

package bindery;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import bindery.base.InputFiles;
import bindery.cli.CommandRun;
import bindery.tls.PemFile;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Gives the commands huge files and pipes, and compares the manual's limits with the code. */
@Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
final class InputLimitsTest {
  @TempDir private Path directory = Path.of("");

  /** Returns a sparse file, which nothing can read to its end before the timeout. */
  private Path hugeFile() throws IOException {
    Path file = directory.resolve("huge");
    try (RandomAccessFile huge = new RandomAccessFile(file.toFile(), "rw")) {
      huge.setLength(1L << 40);
    }
    return file;
  }

  private Path pipe() throws IOException, InterruptedException {
    Path pipe = directory.resolve("pipe");
    assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor()).isZero();
    return pipe;
  }

  private String errorOf(String command, Path file) {
    CommandRun run =
        CommandRun.of(
            Arrays.stream(command.split(" ", -1))
                .map(word -> word.replace("DIR", directory.toString()))
                .map(word -> word.equals("FILE") ? file.toString() : word)
                .toArray(String[]::new));
    assertThat(run.exit()).isNotZero();
    return run.err();
  }

  @ParameterizedTest
  @CsvSource({
    "node --check --config FILE, 1 MiB",
    "cert show FILE, 16 MiB",
    "feed kea-ha --check --kea http://127.0.0.1:1 --kea-user u --kea-password-file FILE, 4 KiB",
    "feed kea-csv FILE, binary data",
    "feed kea-csv --follow FILE, binary data",
    "feed dhcpd FILE, binary data",
    "feed json FILE, binary data",
    "link import-kea FILE, binary data",
    "snapshot verify FILE, not a snapshot",
    "snapshot restore FILE --data DIR/data --node n1, not a snapshot"
  })
  void hugeFile_isRefusedAtOnce(String command, String reason) throws IOException {
    Path file = hugeFile();

    assertThat(errorOf(command, file)).contains(file.toString(), reason);
  }

  // The pipe has no writer, so a command that opens it would block.
  @ParameterizedTest
  @ValueSource(
      strings = {
        "feed kea-csv FILE",
        "feed kea-csv --follow FILE",
        "feed dhcpd --follow FILE",
        "snapshot verify FILE",
        "snapshot restore FILE --data DIR/data --node n1"
      })
  void pipe_forACommandThatSeeks_isRefusedByName(String command) throws Exception {
    Path pipe = pipe();

    assertThat(errorOf(command, pipe)).contains(pipe + ": is a pipe or a device", "regular file");
  }

  @Test
  void pipe_isReadUpToTheLimit() throws Exception {
    Path pipe = pipe();
    FutureTask<Path> writer = new FutureTask<>(() -> Files.writeString(pipe, "12345"));
    new Thread(writer).start();

    assertThatThrownBy(() -> InputFiles.read(pipe, 4))
        .hasMessage(pipe + ": the file is larger than 4 bytes");
    assertThat(writer.get()).isEqualTo(pipe);
    assertThat(InputFiles.read(Files.writeString(directory.resolve("a"), "1234"), 4)).hasSize(4);
  }

  @Test
  void argument_withAnAtSign_isNoFileName() throws IOException {
    Path file = Files.writeString(directory.resolve("arguments"), "--version");

    assertThat(CommandRun.of("@" + file).err()).contains("@" + file);
  }

  @Test
  void key_inTheLegacyFormatWithAPassword_isCalledThat() throws IOException {
    Path key =
        Files.writeString(
            directory.resolve("key"),
            """
            -----BEGIN EC PRIVATE KEY-----
            Proc-Type: 4,ENCRYPTED
            DEK-Info: AES-256-CBC,00000000000000000000000000000000

            AAAA
            -----END EC PRIVATE KEY-----
            """);

    assertThatThrownBy(() -> PemFile.read(key).key()).hasMessageContaining("password-protected");
  }

  @ParameterizedTest
  @CsvSource({
    "YAML file, node.config.YamlFile, BYTES_MAX DEPTH_MAX ALIASES_MAX",
    "PEM file, tls.PemFile, BYTES_MAX",
    "password file, kea.ha.options.BasicAuthCredentials, FILE_BYTES_MAX",
    "--position, feeder.tail.PositionFile, BYTES_MAX",
    "/etc/default/bindery-routes, routes.command.ServiceSettings, BYTES_MAX",
    "requestor-duid, argument.RequestorDuid, FILE_BYTES_MAX",
    "Kea's configuration, kea.config.IncludeExpander, BYTES_MAX DEPTH_MAX FILES_MAX",
    "dhcpd's configuration, dhcpd.DhcpdConfig, LEASES_MAX FILES_MAX INCLUDE_DEPTH_MAX",
    "Kea's lease file, feeder.LineReader, LINE_BYTES_MAX",
    "dhcpd's lease file, dhcpd.DhcpdTokenizer, TOKEN_BYTES_MAX",
    "feed json, feeder.LineReader, LINE_BYTES_MAX",
    "standard input, cli.query.QueryKeyReader, LINE_SIZE_MAX",
    "backup, raft.storage.SnapshotFile, FILES_MAX",
    "HTTP request, http.PageServer, LINE_BYTES_MAX HEADER_BYTES_MAX BODY_BYTES_MAX",
    "gRPC request, grpc.ApiServer, MESSAGE_BYTES_MAX",
    "gRPC response, apiclient.ServerList, MESSAGE_BYTES_MAX",
    "search key, lookup.SearchKeyParser, TEXT_LENGTH_MAX",
    "leasequery message, wire.Frame, MESSAGE_SIZE_MAX",
    "PROXY header, leasequery.tcp.ProxyHeaderDecoder, HEADER_BYTES_MAX",
    "Kea's request, kea.ha.listener.HaEndpoint, BODY_BYTES_MAX",
    "response over HTTP, kea.ha.server.KeaHaClient, RESPONSE_BYTES_MAX",
    "control socket, kea.config.KeaControlSocket, RESPONSE_BYTES_MAX"
  })
  void manual_statesTheLimitsOfTheCode(String input, String className, String constants)
      throws IOException, ReflectiveOperationException {
    List<String> limits =
        Files.readAllLines(Checkout.file("docs", "reference", "limits.md")).stream()
            .map(line -> line.split("\\|", -1))
            .filter(cells -> cells.length > 2 && cells[1].contains(input))
            .map(cells -> cells[2])
            .toList();

    for (String constant : constants.split(" ", -1)) {
      Field field = Class.forName("bindery." + className).getDeclaredField(constant);
      field.setAccessible(true);
      long value = field.getLong(null);
      String text =
          constant.contains("BYTES")
              ? InputFiles.formatLimit(value)
              : String.format(Locale.ROOT, "%,d", value);
      assertThat(limits).singleElement().asString().contains(" " + text + " ");
    }
  }
}

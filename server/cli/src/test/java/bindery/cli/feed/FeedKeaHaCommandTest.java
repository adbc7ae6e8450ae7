package bindery.cli.feed;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.cli.CommandRun;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the errors that {@code bindery feed kea-ha} reports before it starts listening. */
final class FeedKeaHaCommandTest {
  @TempDir private Path directory = Path.of("");

  private static CommandRun run(String... extraArguments) {
    List<String> arguments = new ArrayList<>(List.of("feed", "kea-ha", "--kea"));
    arguments.addAll(List.of("http://127.0.0.1:8005/"));
    arguments.addAll(List.of(extraArguments));
    return CommandRun.of(arguments.toArray(new String[0]));
  }

  private static void assertUsageError(CommandRun run, String... expectedMessages) {
    assertThat(run.exit()).isEqualTo(2);
    assertThat(run.err()).contains(expectedMessages).contains("bindery feed kea-ha --help");
  }

  @Test
  void kea_missingOrInvalidUrl_isUsageError() {
    assertUsageError(CommandRun.of("feed", "kea-ha"), "--kea");
    assertUsageError(
        CommandRun.of("feed", "kea-ha", "--kea", "127.0.0.1"),
        "Error: --kea: invalid URL \"127.0.0.1\" (expected for example http://127.0.0.1:8005/)");
    assertUsageError(
        CommandRun.of("feed", "kea-ha", "--kea", "ftp://127.0.0.1/"), "expected for example");
    assertUsageError(
        CommandRun.of("feed", "kea-ha", "--kea", "127.0.0.1:8005"),
        "Error: --kea: invalid URL \"127.0.0.1:8005\" (expected for example http://127.0.0.1:8005/)");
  }

  @Test
  void listen_nonLoopbackWithoutHttps_requiresInsecureFlag() {
    assertUsageError(
        run("--listen", "0.0.0.0:8765"),
        "Error: --listen 0.0.0.0:8765 is not a loopback address, and HTTPS is not configured"
            + " (expected --kea-certificate and --kea-key,",
        "--insecure");
    assertUsageError(run("--listen", "nonsense"), "Error: --listen: ");
    assertUsageError(run("--listen", "no.such.host.invalid:8765"), "cannot be resolved");
  }

  // The invalid page keeps the feeder from starting.
  @ParameterizedTest
  @CsvSource({
    "--kea-user=bindery, true",
    "--kea-authority=/none, true",
    "--client-authority=/none, false",
    "--user=kea1, false",
    "--insecure, false"
  })
  void listen_nonLoopbackWithHttps_requiresAuthenticationOfKea(String option, boolean isRefused) {
    CommandRun run = run("--listen=0.0.0.0:8765", "--kea-certificate=/none", "--page=0", option);

    assertUsageError(run, "page is 0 leases");
    assertThat(
            run.err()
                .contains(
                    "without a certificate or a password (expected --client-authority, or --user"
                        + " and --password-file)"))
        .isEqualTo(isRefused);
  }

  @Test
  void http_invalidAddress_isUsageError() {
    assertUsageError(run("--http", "nonsense"), "Error: --http: ");
  }

  @Test
  void options_outOfRange_reportLimits() {
    assertUsageError(run("--ack-within", "9s"), "9000 ms", "at most 8 s");
    assertUsageError(run("--reconcile-every", "10ms"), "10 ms", "1 s or more");
    assertUsageError(run("--page", "0"), "page is 0 leases (expected 1..10000)");
  }

  @Test
  void options_severalProblems_areReportedTogetherWithoutPassword() throws IOException {
    Path password = Files.writeString(directory.resolve("password"), "s3cret");
    Path missing = directory.resolve("none");
    CommandRun run =
        run(
            "--listen", "0.0.0.0:8765",
            "--kea", "nowhere",
            "--user", "kea1",
            "--password-file", missing.toString(),
            "--kea-user", "a:b",
            "--kea-password-file", password.toString(),
            "--kea-key", password.toString(),
            "--page", "20000");
    assertUsageError(
        run,
        "Error: --kea-key: cannot be used alone (expected --kea-certificate too)",
        "Error: --kea-key: " + password + ": contains no private key",
        "Error: --password-file: " + missing + ": no such file",
        "Error: --kea-user: invalid user name \"a:b\"",
        "Error: --listen 0.0.0.0:8765",
        "Error: --kea: invalid URL \"nowhere\"",
        "Error: page is 20000 leases");
    assertThat(run.err()).doesNotContain("s3cret");
  }

  // The test occupies the port itself, so that the bind really fails.
  @Test
  void listen_addressInUse_exits1WithHint() throws IOException {
    try (var occupied =
        new java.net.ServerSocket(0, 1, java.net.InetAddress.getLoopbackAddress())) {
      CommandRun run =
          run(
              "--listen",
              "127.0.0.1:" + occupied.getLocalPort(),
              "--state",
              directory.toString(),
              "--server",
              "127.0.0.1:1");
      assertThat(run.exit()).isEqualTo(1);
      assertThat(run.err()).contains("Error: cannot listen for Kea on").contains("choose another");
    }
  }
}

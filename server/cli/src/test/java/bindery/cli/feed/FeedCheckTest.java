package bindery.cli.feed;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.cli.CommandRun;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code --check} of the Kea feeders, and how {@code kea-csv} chooses its file. */
final class FeedCheckTest {
  private final Path directory;
  private final Path config;

  FeedCheckTest(@TempDir Path directory) throws IOException {
    this.directory = directory;
    config =
        Files.writeString(
            directory.resolve("kea.conf"),
            "{ \"Dhcp6\": { \"cache-max-age\": 0, \"lease-database\": { \"name\": \"own.csv\" } } }");
  }

  private CommandRun feed(String arguments) {
    return CommandRun.with(
        Map.of(
            "BINDERY_KEA_CONFIG",
            config.toString(),
            "KEA_DHCP_DATA_DIR",
            directory.toString(),
            "PATH",
            directory.toString()),
        "",
        ("feed " + arguments).split(" ", -1));
  }

  @Test
  void check_printsFindingsAndExitsWith3() {
    CommandRun run = feed("kea-ha --check");

    assertThat(run.exit()).isEqualTo(3);
    assertThat(run.out())
        .contains("ha-hook: ", "\n    Set \"store-extended-info\": true\n", "fails 3 checks");
    assertThat(run.out()).contains("Then restart or reload Kea");
    assertThat(run.err()).contains("Checked the file " + config + ", not the running server");
    assertThat(feed("kea-csv other.csv --check").out())
        .contains("own.csv, but the feeder reads other.csv");
  }

  @Test
  void check_json_printsOneObjectWithTheFindings() throws IOException {
    CommandRun run = feed("kea-csv --check -o json");

    assertThat(run.exit()).isEqualTo(3);
    assertThat(run.lines()).hasSize(1);
    JsonNode json = new ObjectMapper().readTree(run.out());
    assertThat(json.path("passed").asBoolean(true)).isFalse();
    assertThat(json.at("/findings/0/name").asText()).isEqualTo("store-extended-info");
    assertThat(json.at("/findings/0/note").asBoolean(true)).isFalse();
    assertThat(
            feed("kea-ha --check -o json --accept store-extended-info,ha-hook,lease-commands")
                .out())
        .isEqualTo("{\"passed\":true,\"findings\":[]}\n");
    assertThat(feed("kea-csv -o json").err()).contains("--output is valid only with --check");
  }

  @Test
  void check_kea3WithoutVariables_printsANoteAndPasses() throws IOException {
    Path kea = Files.writeString(directory.resolve("kea-dhcp6"), "#!/bin/sh\necho 3.0.4\n");
    assertThat(kea.toFile().setExecutable(true)).isTrue();

    CommandRun run = feed("kea-csv --check --accept store-extended-info");

    assertThat(run.exit()).isZero();
    assertThat(run.out()).startsWith("Note: binding-variables: ").contains("Kea passes all checks");
    assertThat(feed("kea-csv --check").out()).contains("Note: ", "fails 1 check;");
    assertThat(feed("kea-csv --check --accept binding-variables").out()).doesNotContain("Note: ");
  }

  @Test
  void check_triesThePasswordOfKeasUrl() throws IOException {
    HttpServer kea =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    kea.createContext(
        "/",
        exchange -> {
          // The user kea with the password right
          boolean isRight =
              "Basic a2VhOnJpZ2h0".equals(exchange.getRequestHeaders().getFirst("Authorization"));
          exchange.getResponseHeaders().add("WWW-Authenticate", "Basic realm=\"kea\"");
          exchange.sendResponseHeaders(isRight ? 200 : 401, -1);
          exchange.close();
        });
    kea.start();
    try {
      String url = "http://localhost:" + kea.getAddress().getPort() + "/";
      Files.writeString(
          config,
          """
          { "Dhcp6": { "store-extended-info": true, "cache-max-age": 0, "hooks-libraries": [
            { "library": "libdhcp_lease_cmds.so" },
            { "library": "libdhcp_ha.so", "parameters": { "high-availability": [ {
              "this-server-name": "a", "mode": "passive-backup", "peers": [
                { "name": "a", "url": "%s", "role": "primary" },
                { "name": "bindery", "url": "http://127.0.0.1:8765/", "role": "backup" } ] } ] } } ] } }
          """
              .formatted(url));
      Path password = directory.resolve("password");
      String withPassword =
          "kea-ha --check --kea " + url + " --kea-user kea --kea-password-file " + password;

      assertThat(feed("kea-ha --check").out()).contains("kea-password: ", url, "fails 1 check");
      assertThat(feed(withPassword).err()).contains(password + ": no such file");
      Files.writeString(password, "wrong");
      assertThat(feed(withPassword).exit()).isEqualTo(3);
      Files.writeString(password, "right");
      assertThat(feed(withPassword).exit()).isZero();
    } finally {
      kea.stop(0);
    }
  }

  @Test
  void check_withoutALeaseFile_hasANoteAndPasses() throws IOException {
    String check = "kea-ha --check --accept store-extended-info,ha-hook,lease-commands";
    assertThat(feed(check).err()).contains("Note: ", "own.csv does not exist", "reconciliation");

    Files.writeString(directory.resolve("own.csv"), "");
    assertThat(feed(check).err()).doesNotContain("Note: ");

    Files.writeString(
        config,
        "{ \"Dhcp6\": { \"cache-max-age\": 0, \"lease-database\": { \"type\": \"mysql\" } } }");
    CommandRun run = feed(check);
    assertThat(run.exit()).isZero();
    assertThat(run.err()).contains("Note: ", "Kea stores its leases in mysql");
  }

  @Test
  void accept_takesOnlyKnownNames() {
    assertThat(feed("kea-csv --check --accept store-extended-info").exit()).isZero();
    assertThat(feed("kea-ha --check --accept store-extended-info,ha-hook,lease-commands").exit())
        .isZero();

    CommandRun run = feed("kea-csv --check --accept cache");
    assertThat(run.exit()).isEqualTo(2);
    assertThat(run.err()).contains("unknown check \"cache\"", "lease-cache");
  }

  @Test
  void importWithoutFile_usesTheConfiguredOneAndNeverGuesses() throws IOException {
    assertThat(feed("kea-csv").err()).contains(directory.resolve("own.csv").toString());

    Files.delete(config);
    CommandRun run = feed("kea-csv");
    assertThat(run.exit()).isEqualTo(1);
    assertThat(run.err()).contains("cannot find Kea's lease file", "no such file");
  }

  @Test
  void withoutCheck_theInputIsRequired() {
    assertThat(CommandRun.of("feed", "kea-csv").exit()).isEqualTo(2);
    assertThat(feed("kea-ha").err()).contains("--kea=URL");
  }
}

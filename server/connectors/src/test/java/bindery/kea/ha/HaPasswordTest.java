package bindery.kea.ha;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.kea.check.FeederTlsFiles;
import bindery.kea.ha.options.BasicAuthCredentials;
import bindery.kea.ha.options.HaSecurity;
import bindery.v1.Finding;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a change of the passwords between Kea and a running feeder. */
@Tag("slow")
final class HaPasswordTest {
  private static final String UPDATE = HaFeederFixture.bulkApply(List.of(), List.of());

  @AutoClose private final FakeKeaHaServer kea = new FakeKeaHaServer();
  @AutoClose private final HaFeederFixture fixture;
  private final Path toKea;
  private final Path fromKea;

  HaPasswordTest(@TempDir Path directory) throws IOException {
    fixture = new HaFeederFixture(directory);
    toKea = Files.writeString(directory.resolve("to-kea"), "old\n");
    fromKea = Files.writeString(directory.resolve("from-kea"), "old\n");
    kea.requireAuthorization(header("bindery", "old"));
    HaSecurity security =
        new HaSecurity(
            null,
            Optional.of(BasicAuthCredentials.read("kea1", fromKea)),
            null,
            Optional.of(BasicAuthCredentials.read("bindery", toKea)),
            FeederTlsFiles.NONE);
    fixture.connect(kea.uri(), security);
    fixture.awaitNoGap();
  }

  private static String header(String user, String password) {
    byte[] pair = (user + ":" + password).getBytes(StandardCharsets.UTF_8);
    return "Basic " + Base64.getEncoder().encodeToString(pair);
  }

  private String update(String user, String password) throws IOException {
    return fixture.post("Authorization: " + header(user, password) + "\r\n", UPDATE);
  }

  private List<String> findings() {
    return fixture.cluster().findings().stream().map(Finding::getName).toList();
  }

  private void awaitPolls() {
    long before = kea.commandCount("ha-heartbeat");
    await()
        .atMost(HaFeederFixture.TIMEOUT)
        .until(() -> kea.commandCount("ha-heartbeat") >= before + 2);
  }

  @Test
  void keasPassword_changedInTheFileFirst_isUsedOnlyWhenKeaRefusesTheOldOne() throws IOException {
    Files.writeString(toKea, "new\n");
    fixture.feeder().reload();
    awaitPolls();

    kea.requireAuthorization(header("bindery", "new"));

    awaitPolls();
    assertThat(fixture.metric("bindery_kea_gaps")).as("only the gap of the start").isEqualTo(1);
  }

  @Test
  void keasPassword_refused_isAFindingUntilTheFileIsCorrected() throws IOException {
    Files.writeString(toKea, ""); // as while an editor saves it
    kea.requireAuthorization(header("bindery", "new"));
    await().atMost(HaFeederFixture.TIMEOUT).until(() -> findings().contains("kea-password"));

    Files.writeString(toKea, "new\n");

    await().atMost(HaFeederFixture.TIMEOUT).until(() -> !findings().contains("kea-password"));
    awaitPolls();
  }

  @Test
  void ownPassword_changedInTheFile_replacesTheOldOneWhenKeaSendsIt() throws Exception {
    Files.writeString(fromKea, "new\n");
    fixture.feeder().reload();
    URI status =
        URI.create("http://127.0.0.1:%d/status".formatted(fixture.feeder().address().getPort()));
    HttpRequest scrape =
        HttpRequest.newBuilder(status).header("Authorization", header("kea1", "new")).build();
    assertThat(
            HttpClient.newHttpClient()
                .send(scrape, HttpResponse.BodyHandlers.discarding())
                .statusCode())
        .isEqualTo(200);
    assertThat(update("someone", "guess")).startsWith("HTTP/1.1 401");
    assertThat(update("kea1", "old")).startsWith("HTTP/1.1 200");

    assertThat(update("kea1", "new")).startsWith("HTTP/1.1 200");

    assertThat(update("kea1", "old")).startsWith("HTTP/1.1 401");
  }

  @Test
  void ownPassword_changedInKeaFirst_isAFindingUntilTheFileHasIt() throws IOException {
    assertThat(update("kea1", "new")).startsWith("HTTP/1.1 401");
    await().atMost(HaFeederFixture.TIMEOUT).until(() -> findings().contains("feeder-password"));

    Files.writeString(fromKea, "new\n");

    assertThat(update("kea1", "new")).startsWith("HTTP/1.1 200");
    await().atMost(HaFeederFixture.TIMEOUT).until(() -> !findings().contains("feeder-password"));
  }
}

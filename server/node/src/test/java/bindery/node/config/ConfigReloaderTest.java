package bindery.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.leasequery.admission.RequestorRule;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

@Tag("slow")
final class ConfigReloaderTest {
  private final Queue<List<RequestorRule>> applied = new ConcurrentLinkedQueue<>();
  private final Queue<List<String>> appliedProxies = new ConcurrentLinkedQueue<>();
  private final ListAppender<ILoggingEvent> log = new ListAppender<>();
  private final Logger logger = (Logger) LoggerFactory.getLogger(ConfigReloader.class);
  private final Path file;

  ConfigReloaderTest(@TempDir Path directory) {
    file = directory.resolve("bindery.yaml");
  }

  @BeforeEach
  void captureLog() {
    log.start();
    logger.addAppender(log);
  }

  @AfterEach
  void stop() {
    logger.detachAppender(log);
  }

  // Atomically, or the reloader could read the empty file.
  private void replaceFile(String text) throws IOException {
    Path next = Files.writeString(file.resolveSibling("next.yaml"), text);
    Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
  }

  private void write(String requestors, int connections) throws IOException {
    replaceFile(
        "leasequery: { requestors: ["
            + requestors
            + "], max-connections: "
            + connections
            + " } # "
            + requestors.length());
  }

  private ConfigReloader startReloader() throws ConfigException {
    ConfigSource source = new ConfigSource(Map.of(), Map.of(), file);
    return ConfigReloader.start(source, source.load(), applied::add, appliedProxies::add);
  }

  private boolean hasLogged(String text) {
    return List.copyOf(log.list).stream()
        .anyMatch(event -> event.getFormattedMessage().contains(text));
  }

  @Test
  void reload_requestorsChanged_appliesOnlyAValidList() throws Exception {
    write("'::1'", 10);
    try (ConfigReloader reloader = startReloader()) {
      assertThat(reloader).isNotNull();
      write("'::1', relay1", 10);
      await().atMost(Duration.ofSeconds(60)).until(() -> hasLogged("event=config_refused"));
      await().atMost(Duration.ofSeconds(60)).until(() -> reloader.problem().isPresent());
      assertThat(reloader.problem().orElseThrow()).contains("relay1", file.toString());
      assertThat(applied).isEmpty();

      write("'::1', '192.0.2.7'", 10);
      await().atMost(Duration.ofSeconds(60)).until(() -> !applied.isEmpty());
      await().atMost(Duration.ofSeconds(60)).until(() -> reloader.problem().isEmpty());
      assertThat(applied).containsExactly(RequestorListParser.parse("::1,192.0.2.7"));
      assertThat(hasLogged("event=config_changed")).isFalse();
    }
  }

  @Test
  void reload_proxiesChanged_needsNoRestart() throws Exception {
    replaceFile("leasequery: { requestors: ['::1'] }");
    try (ConfigReloader reloader = startReloader()) {
      assertThat(reloader).isNotNull();
      replaceFile("leasequery: { requestors: ['::1'], proxies: ['2001:db8::1'] }");

      await().atMost(Duration.ofSeconds(60)).until(() -> !appliedProxies.isEmpty());
      assertThat(appliedProxies).containsExactly(List.of("2001:db8::1"));
      assertThat(applied).isEmpty();
      assertThat(hasLogged("event=config_changed")).isFalse();
    }
  }

  @Test
  void reload_retentionAndMembersChanged_needsNoRestart() throws Exception {
    replaceFile("members: { n1: '127.0.0.1:5471' }");
    try (ConfigReloader reloader = startReloader()) {
      replaceFile(
          """
          members: { n1: '127.0.0.1:5471', n2: '127.0.0.2:5471' }
          feed: { retain-history: 60s }
          """);

      await()
          .atMost(Duration.ofSeconds(60))
          .until(() -> reloader.current().feed().explicit().getRetainHistorySeconds() == 60);
      assertThat(hasLogged("event=config_changed")).isFalse();
    }
  }

  @Test
  void reload_prefixWithHostBits_isLoggedAndIgnored() throws Exception {
    write("'::1'", 10);
    try (ConfigReloader reloader = startReloader()) {
      assertThat(reloader).isNotNull();
      write("'::1', '2001:db8::5/32'", 10);
      await()
          .atMost(Duration.ofSeconds(60))
          .until(() -> hasLogged("2001:db8::5/32 has bits set beyond its prefix length"));
      assertThat(applied).isEmpty();
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "5471, n2: 'b:5471' } | false",
        "5471, n2: 'b:5471', n3: 'c:5471' } | false",
        "5481, n2: 'b:5471' } | true"
      })
  void needsRestartFor_membersChanged_isTrueOnlyForTheOwnAddress(String rest, boolean expected)
      throws Exception {
    ConfigSource source = new ConfigSource(Map.of(), Map.of(), file);
    replaceFile("{ members: { n1: '127.0.0.1:5471', n2: 'b:5471' } }");
    NodeConfig before = source.load();
    replaceFile("{ members: { n1: 127.0.0.1:" + rest + " }");

    assertThat(before.needsRestartFor(source.load())).isEqualTo(expected);
  }

  @Test
  void reload_otherOptionChanged_logsThatARestartIsNeeded() throws Exception {
    write("'::1'", 10);
    try (ConfigReloader reloader = startReloader()) {
      assertThat(reloader).isNotNull();
      write("'::1'", 2_000);
      await().atMost(Duration.ofSeconds(60)).until(() -> hasLogged("event=config_changed"));
      assertThat(applied).isEmpty();
    }
  }

  @Test
  void reload_fileDeleted_isLoggedAndIgnored() throws Exception {
    write("'::1'", 10);
    try (ConfigReloader reloader = startReloader()) {
      assertThat(reloader).isNotNull();
      Files.delete(file);
      await().atMost(Duration.ofSeconds(60)).until(() -> hasLogged("event=config_gone"));
      assertThat(reloader.problem().orElseThrow()).contains("no longer exists");
      assertThat(applied).isEmpty();
    }
  }

  @Test
  void reload_namesAMissingCertificate_isAProblem() throws Exception {
    write("'::1'", 10);
    try (ConfigReloader reloader = startReloader()) {
      replaceFile(
          "tls: { ca: %1$s, cert: %1$s, key: %1$s }".formatted(file.resolveSibling("typo.pem")));
      await().atMost(Duration.ofSeconds(60)).until(() -> reloader.problem().isPresent());
      assertThat(reloader.problem().orElseThrow()).contains("typo.pem");
    }
  }
}

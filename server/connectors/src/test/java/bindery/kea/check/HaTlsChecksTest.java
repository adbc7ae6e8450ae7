package bindery.kea.check;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.base.TestSchedulers;
import bindery.kea.config.KeaConfigMonitor;
import bindery.kea.ha.options.CertificateFiles;
import bindery.v1.Finding;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests which combinations of Kea's and the feeder's TLS settings fail a check. */
@Tag("slow")
final class HaTlsChecksTest {
  private static final String CONFIG =
      """
      { "Dhcp6": { "store-extended-info": true, "cache-max-age": 0,
        "multi-threading": { "enable-multi-threading": true },
        "hooks-libraries": [ { "library": "libdhcp_lease_cmds.so" },
          { "library": "libdhcp_ha.so", "parameters": { "high-availability": [ { %s
            "multi-threading": { "enable-multi-threading": true, "http-dedicated-listener": true },
            "this-server-name": "a", "mode": "hot-standby", "peers": [
              { "name": "a", "url": "http://127.0.0.1:8005/", "role": "primary" },
              { "name": "b", "url": "http://[::1]:8005", "role": "standby" },
              { %s "name": "bindery", "url": "http://127.0.0.1:8765/", "role": "backup" }
            ] } ] } } ] } }
      """;
  private static final String TLS =
      "'trust-anchor': 'DIR/authority.crt', 'cert-file': 'DIR/own.crt',";
  private static final Map<String, String> SETTINGS =
      Map.of(
          "-",
          "",
          "tls",
          TLS,
          "off",
          "'trust-anchor': '', 'cert-file': '',",
          "optional",
          TLS + "'require-client-certs': false,",
          "unnamed",
          TLS.replace("own", "authority"),
          "hidden",
          TLS.replace("DIR", "DIR/container"));

  @TempDir private static Path directory = Path.of("");

  @BeforeAll
  static void writeCertificates() throws Exception {
    CertificateFiles files = new CertificateFiles(directory);
    for (String alias : List.of("authority", "own", "stranger")) {
      assertThat(files.certificate(alias)).exists();
    }
  }

  // The feeder's columns are --kea-certificate, --client-authority and --kea-authority, and the
  // schemes of the two URLs in --kea.
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          -        | -   | - - -                   | http http   | ''                  | ''
          tls      | -   | own authority authority | https https | ''                  | ''
          -        | tls | own - -                 | http http   | ''                  | ''
          optional | off | - - authority           | https https | ''                  | ''
          hidden   | -   | stranger stranger -     | https https | ''                  | ''
          tls      | -   | - - -                   | http http   | backup-peer kea-tls | the feeder listens without it
          -        | tls | - - -                   | http http   | backup-peer         | the feeder listens without it
          -        | -   | own - -                 | http http   | backup-peer         | Kea connects without TLS
          tls      | off | own - authority         | https https | backup-peer         | Kea connects without TLS
          tls      | -   | own - authority         | http https  | kea-tls             | uses TLS at http://127.0.0.1:8005/
          tls      | -   | own - authority         | https http  | kea-tls             | uses TLS at http://[::1]:8005/
          -        | -   | - - -                   | https http  | kea-tls             | uses no TLS at https://127.0.0.1
          tls      | off | - - authority           | https https | kea-tls             | requires a TLS client certificate
          tls      | -   | own - -                 | https https | kea-tls             | set --kea-authority
          tls      | -   | own - stranger          | https https | kea-tls             | set --kea-authority
          tls      | -   | own stranger authority  | https https | backup-peer         | set --client-authority
          optional | -   | stranger - authority    | https https | backup-peer         | Kea does not trust the feeder
          unnamed  | -   | own - authority         | https https | kea-tls             | does not name 127.0.0.1
          """)
  void settings_failOnlyIfTheyCannotWork(
      String relationship, String peer, String files, String schemes, String names, String problem)
      throws Exception {
    String config = CONFIG.formatted(SETTINGS.get(relationship), SETTINGS.get(peer));

    List<Finding> findings = check(config, files.split(" ", -1), schemes.split(" ", -1));

    if (problem.isEmpty()) {
      assertThat(findings).isEmpty();
    } else {
      assertThat(findings).extracting(Finding::getName).containsExactly(names.split(" ", -1));
      assertThat(findings.get(0).getMessage()).contains("TLS", problem);
      assertThat(findings.get(0).getMissesUpdates()).isEqualTo(names.contains("backup-peer"));
      assertThat(findings).allMatch(Finding::getHidesLeases);
    }
  }

  @ParameterizedTest
  @CsvSource({"127.0.0.2, 127.0.0.1", "0.0.0.0, 203.0.113.77", "::, [2001:db8::77]"})
  void tlsProxy_onAnotherAddress_passesBeforeTheFirstUpdate(String listenHost, String proxyHost)
      throws Exception {
    assertThat(checkPlainFeeder(listenHost, proxyHost)).isEmpty();
  }

  @Test
  void tlsMismatch_withAWildcardAddress_failsForEachAddressOfThisHost() throws Exception {
    List<String> hosts = new ArrayList<>(List.of("127.0.0.2", "0.0.0.0"));
    NetworkInterface.networkInterfaces()
        .flatMap(NetworkInterface::inetAddresses)
        .filter(Inet4Address.class::isInstance)
        .forEach(address -> hosts.add(address.getHostAddress()));

    for (String host : hosts) {
      assertThat(checkPlainFeeder("0.0.0.0", host))
          .as(host)
          .extracting(Finding::getName)
          .containsExactly("backup-peer");
    }
  }

  @Test
  void tlsMismatch_isOverruledOnlyByLaterUpdates() throws Exception {
    AtomicLong updates = new AtomicLong();
    HaPeerChecks checks =
        new HaPeerChecks(
            new InetSocketAddress(8_765), List.of(), FeederTlsFiles.NONE, updates::get);
    for (int round = 0; round < 2; round++) {
      assertThat(check(CONFIG.formatted("", ""), checks)).isEmpty();
      updates.incrementAndGet();
      assertThat(check(CONFIG.formatted("", TLS), checks))
          .extracting(Finding::getName)
          .containsExactly("backup-peer");

      updates.incrementAndGet();
      assertThat(check(CONFIG.formatted("", TLS), checks)).isEmpty();
      assertThat(check(CONFIG.formatted("'heartbeat-delay': 5000,", TLS), checks)).isEmpty();
    }
  }

  private static List<Finding> checkPlainFeeder(String listenHost, String tlsPeerHost)
      throws Exception {
    return check(
        CONFIG.formatted("", TLS).replace("127.0.0.1:8765", tlsPeerHost + ":8765"),
        new HaPeerChecks(
            new InetSocketAddress(listenHost, 8_765), List.of(), FeederTlsFiles.NONE, () -> 0));
  }

  private static List<Finding> check(String config, HaPeerChecks checks) throws Exception {
    Path file = directory.resolve("kea.conf");
    Files.writeString(file, config.replace('\'', '"').replace("DIR", directory.toString()));
    KeaConfigMonitor monitor =
        new KeaConfigMonitor(
            Optional.empty(),
            Optional.of(file),
            List.of(),
            Map.of(),
            TestSchedulers.withNanoTime(() -> 0));
    return KeaChecker.checkOnce(monitor.poll(), checks, Set.of());
  }

  private static List<Finding> check(String config, String[] files, String[] schemes)
      throws Exception {
    HaPeerChecks checks =
        new HaPeerChecks(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), 8_765),
            List.of(
                URI.create(schemes[0] + "://127.0.0.1:8005/"),
                URI.create(schemes[1] + "://[::1]:8005/")),
            new FeederTlsFiles(certificate(files[0]), certificate(files[1]), certificate(files[2])),
            () -> 1); // an update from before Kea got TLS must not hide a problem
    return check(config, checks);
  }

  private static Optional<Path> certificate(String alias) {
    return alias.equals("-") ? Optional.empty() : Optional.of(directory.resolve(alias + ".crt"));
  }
}

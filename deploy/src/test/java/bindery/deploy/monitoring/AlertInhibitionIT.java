package bindery.deploy.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.deploy.testbed.PackagedProgram;
import bindery.deploy.testbed.monitoring.AlertmanagerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Sends the alerts of each failure to a real Alertmanager with the packaged configuration. Each
 * failure is another cluster, and the earlier ones keep firing, so no cluster may inhibit another.
 */
@Tag("main-path")
final class AlertInhibitionIT {
  private static String rules;
  private static AlertmanagerProcess alertmanager;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    Path etc = PackagedProgram.unpack(directory).home().resolve("etc/prometheus");
    rules = Files.readString(etc.resolve("alerts.yaml"));
    // The default receiver is the operator's, as in a file that already has other alerts.
    String merged =
        Files.readString(etc.resolve("alertmanager.yaml"))
            .replace("\nroute:\n  receiver: bindery-warning\n", "\nroute:\n  receiver: own\n")
            .replace("\nreceivers:\n", "\nreceivers:\n  - name: own\n");
    alertmanager =
        new AlertmanagerProcess(
            directory, Files.writeString(directory.resolve("alertmanager.yml"), merged));
  }

  @AfterAll
  static void stop() {
    alertmanager.close();
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          two nodes lost | NoLeader:critical | NoLeader ClusterUnavailable NodeDown,instance=a NodeDown,instance=b \
            NotReady,instance=c VoterMissing,instance=c ProposalsFail,instance=c AnswersTerminated,instance=c \
            StaleReads,instance=c RoutesNotUpdated,instance=r KeaGapOpen,instance=f SourceBehind,source=k RequestorFailing
          all nodes lost | ClusterUnavailable:critical | ClusterUnavailable NodeDown,instance=a RoutesNotUpdated,instance=r
          one node lost | NodeDown:critical | NodeDown,instance=a ClusterDegraded VoterMissing,instance=b
          one node cut off | NotReady:critical | NotReady,instance=a ClusterDegraded StaleReads,instance=a
          one link cut | ClusterDegraded:warning | ClusterDegraded VoterMissing,instance=a
          full disk | DiskFault:critical | DiskFault,instance=a DiskFilling,instance=a WriteStopped,instance=a ApplyLag,instance=a
          feeder stopped | SourceDisconnected:critical | SourceDisconnected,source=k SourceSilent,source=k \
            FeederDown,source=k AnswersWithheld,instance=a,reason=silent AnswersTerminated,instance=a
          Kea stopped | KeaUnreachable:critical | KeaUnreachable,instance=f,source=k KeaGapOpen,instance=f \
            SourceSilent,source=k SourceIncomplete,source=k,warning=gap SourceIncomplete,source=k,warning=no-renewals
          refused edit | ConfigRefused:warning | ConfigRefused,instance=a RequestorFailing,problem=requestors-differ
          certificate | CertificateEndsSoon:critical | CertificateEndsSoon,instance=a CertificateEnds,instance=a
          backup | BackupFailed:warning | BackupFailed,instance=a BackupOverdue,instance=a
          port scan | UnknownRequestor:nobody | UnknownRequestor,instance=a
          two sources | SourceDisconnected:critical SourceSilent:critical | SourceDisconnected,source=k SourceSilent,source=l
          node and feeder | NodeDown:critical SourceDisconnected:critical | NodeDown,instance=a SourceDisconnected,source=k
          quorum and Kea | NoLeader:critical KeaUnreachable:critical | NoLeader KeaUnreachable,instance=f
          """)
  void failure_leavesOneAlertForEachCause(String failure, String expected, String firing)
      throws IOException {
    alertmanager.fire(words(firing).map(alert -> labels(failure, alert)).toList());

    alertmanager.awaitUninhibited(
        failure,
        words(expected).map(alert -> "Bindery" + alert.replace(":", " to bindery-")).toList());
  }

  @ParameterizedTest
  @ValueSource(strings = {"critical", "warning", "info"})
  void alertOfAnotherService_goesToTheDefaultReceiver(String severity) throws IOException {
    alertmanager.fire(
        List.of(Map.of("cluster", severity, "alertname", "BgpDown", "severity", severity)));

    alertmanager.awaitUninhibited(severity, List.of("BgpDown to own"));
  }

  private static Stream<String> words(String text) {
    return Pattern.compile(" +").splitAsStream(text);
  }

  /** Parses {@code NAME,LABEL=VALUE,...}, and adds the severity from the packaged rules. */
  private static Map<String, String> labels(String cluster, String alert) {
    String[] parts = alert.split("[,=]", -1);
    String name = "Bindery" + parts[0];
    Matcher rule = Pattern.compile("(?s)alert: " + name + "\n.*?severity: (\\w+)").matcher(rules);
    assertThat(rule.find()).as(name).isTrue();
    Map<String, String> labels =
        new HashMap<>(Map.of("cluster", cluster, "alertname", name, "severity", rule.group(1)));
    for (int i = 1; i < parts.length; i += 2) {
      labels.put(parts[i], parts[i + 1]);
    }
    return labels;
  }
}

package bindery.cli.feed;

import bindery.base.Plural;
import bindery.base.Scheduler;
import bindery.command.ExitCode;
import bindery.kea.check.FeederChecks;
import bindery.kea.check.KeaChecker;
import bindery.kea.config.KeaConfigMonitor;
import bindery.kea.config.KeaConfigState;
import bindery.kea.config.KeaRequirement;
import bindery.model.VisibleText;
import bindery.v1.Finding;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** Holds and runs the {@code --check} option of the Kea feeders. */
final class CheckArguments {
  private static final String DEFAULT_CONFIG = "/etc/kea/kea-dhcp6.conf";

  @Option(
      names = "--check",
      description =
          "Checks Kea's settings, prints what to change, and exits with 3 if a check fails. Needs no cluster. Reads "
              + DEFAULT_CONFIG
              + " unless --kea-config or --control-socket is given. Checks the running server if its control socket can be opened.")
  private boolean isChecking;

  boolean isChecking() {
    return isChecking;
  }

  KeaConfigMonitor monitor(
      Optional<Path> controlSocket, Optional<Path> config, Map<String, String> environment) {
    Optional<Path> file =
        isChecking && controlSocket.isEmpty()
            ? Optional.of(config.orElse(Path.of(DEFAULT_CONFIG)))
            : config;
    return new KeaConfigMonitor(controlSocket, file, List.of(), environment, Scheduler.system());
  }

  static Set<KeaRequirement> parseAccepted(CommandLine command, List<String> names) {
    try {
      return names.stream().map(KeaRequirement::parse).collect(Collectors.toSet());
    } catch (IllegalArgumentException e) {
      throw new ParameterException(command, "--accept: " + e.getMessage(), e);
    }
  }

  private static void printOrigin(KeaConfigState state, long loadedMillis, PrintWriter err) {
    if (state.config().isEmpty()) {
      return;
    }
    String origin = VisibleText.of(state.config().get().origin());
    if (state.fileChangedMillis().isEmpty()) {
      err.println("Checked the running server (" + origin + ")");
    } else {
      String reason =
          state
              .serverFailure()
              .map(IOException::getMessage)
              .orElse("the file names no UNIX control socket");
      err.println(
          "Checked the file " + origin + ", not the running server: " + VisibleText.of(reason));
      if (loadedMillis > 0 && loadedMillis < state.fileChangedMillis().getAsLong()) {
        err.println(
            "Warning: the file has changed, and nothing shows that Kea has loaded it; restart or reload Kea");
      }
    }
    err.flush();
  }

  /** Checks Kea once, prints the findings, and returns the exit code. */
  static int run(
      CommandLine command,
      KeaConfigMonitor monitor,
      FeederChecks feeder,
      Set<KeaRequirement> accepted)
      throws InterruptedException {
    KeaConfigState state = monitor.poll();
    List<Finding> findings = KeaChecker.checkOnce(state, feeder, accepted);
    printOrigin(state, monitor.loadedMillis(), command.getErr());
    PrintWriter out = command.getOut();
    for (Finding finding : findings) {
      String[] sentences = finding.getMessage().split("\\. (?=[A-Z])", -1);
      String level = KeaRequirement.isNote(finding) ? "Note: " : "";
      out.println(level + KeaRequirement.labelOf(finding) + ": " + sentences[0]);
      Arrays.stream(sentences).skip(1).forEach(sentence -> out.println("    " + sentence));
    }
    long failed = findings.stream().filter(finding -> !KeaRequirement.isNote(finding)).count();
    out.println(
        failed == 0
            ? "Kea passes all checks" + (accepted.isEmpty() ? "" : " that are not accepted")
            : "Kea fails " + Plural.of(failed, "check") + "; to ignore one, add --accept NAME");
    out.flush();
    return (failed == 0 ? ExitCode.OK : ExitCode.UNHEALTHY).number();
  }
}

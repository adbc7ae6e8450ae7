package bindery.cli.feed;

import bindery.base.Scheduler;
import bindery.base.VisibleText;
import bindery.cli.print.FormatArguments;
import bindery.command.ExitCode;
import bindery.kea.check.FeederChecks;
import bindery.kea.check.KeaChecker;
import bindery.kea.config.KeaConfigMonitor;
import bindery.kea.config.KeaConfigState;
import bindery.kea.config.KeaRequirement;
import bindery.util.Plural;
import bindery.v1.Finding;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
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
import picocli.CommandLine.Mixin;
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

  @Mixin private FormatArguments output = new FormatArguments();

  boolean isChecking() {
    return isChecking;
  }

  /** Throws a usage error if {@code --output} was given without {@code --check}. */
  void validate(CommandLine command) {
    if (!isChecking && command.getParseResult().hasMatchedOption("--output")) {
      throw new ParameterException(
          command, "--output is valid only with --check (for a log in JSON, use --log-format)");
    }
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
  int run(
      CommandLine command,
      KeaConfigMonitor monitor,
      FeederChecks feeder,
      Set<KeaRequirement> accepted)
      throws InterruptedException {
    KeaConfigState state = monitor.poll();
    List<Finding> findings = KeaChecker.checkOnce(state, feeder, accepted);
    printOrigin(state, monitor.loadedMillis(), command.getErr());
    long failed = findings.stream().filter(finding -> !KeaRequirement.isNote(finding)).count();
    PrintWriter out = command.getOut();
    switch (output.format()) {
      case table -> printText(findings, failed, !accepted.isEmpty(), out);
      case json -> out.println(json(findings, failed == 0));
    }
    out.flush();
    return (failed == 0 ? ExitCode.OK : ExitCode.UNHEALTHY).number();
  }

  private static void printText(
      List<Finding> findings, long failed, boolean hasAccepted, PrintWriter out) {
    for (Finding finding : findings) {
      String[] sentences = finding.getMessage().split("\\. (?=[A-Z])", -1);
      String level = KeaRequirement.isNote(finding) ? "Note: " : "";
      out.println(level + KeaRequirement.labelOf(finding) + ": " + sentences[0]);
      Arrays.stream(sentences).skip(1).forEach(sentence -> out.println("    " + sentence));
    }
    out.println(
        failed == 0
            ? "Kea passes all checks" + (hasAccepted ? " that are not accepted" : "")
            : "Kea fails " + Plural.of(failed, "check") + "; to ignore one, add --accept NAME");
  }

  private static ObjectNode json(List<Finding> findings, boolean hasPassed) {
    ObjectNode json = JsonNodeFactory.instance.objectNode().put("passed", hasPassed);
    ArrayNode array = json.putArray("findings");
    for (Finding finding : findings) {
      array
          .addObject()
          .put("name", KeaRequirement.labelOf(finding))
          .put("note", KeaRequirement.isNote(finding))
          .put("message", finding.getMessage());
    }
    return json;
  }
}

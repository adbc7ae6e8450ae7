package bindery.deploy.testbed;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Turns the steps of docs/pilot.md into one script, for a host without systemd. */
public final class PilotPage {
  // Runs the two services as jobs of the shell. PilotRun uses the real systemd.
  private static final String SERVICES =
      """
      apt-get() { :; }
      systemctl() {
        case $1 in
          start) bindery feed kea-csv /var/lib/kea/kea-leases6.csv --follow --kea-config /etc/kea/kea-dhcp6.conf & ;;
          restart) kill $node; wait $node ;;
          stop) kill $(jobs -p); wait; return ;;
        esac
        bindery node --config /etc/bindery/bindery.yaml & node=$!
      }
      """;

  private final List<DocCommands.Step> steps;

  private PilotPage(List<DocCommands.Step> steps) {
    this.steps = steps;
  }

  /** Reads the steps that apply to a test's host. */
  public static PilotPage read(Path document, Predicate<DocCommands.Step> applies)
      throws IOException {
    return new PilotPage(DocCommands.read(document).stream().filter(applies).toList());
  }

  /** Returns the script. It waits where a reader waits, for the feeder and for the router. */
  public String script() {
    return SERVICES
        + steps.stream()
            .map(step -> step.target().equals("repeat") ? repeated(step) : step.commands())
            .collect(Collectors.joining());
  }

  private static String repeated(DocCommands.Step step) {
    return "for _ in $(seq 120); do {\n"
        + step.commands()
        + "} >step.out 2>&1 && break; sleep 1; done; cat step.out\n";
  }

  /** Asserts that the script printed everything that the page shows. */
  public void assertOutput(String output) {
    steps.stream()
        .filter(step -> !step.expectedOutput().isEmpty())
        .forEach(step -> step.assertOutput(output));
  }
}

package bindery.admin.health;

import bindery.admin.health.HealthCheck.CheckType;
import bindery.admin.health.HealthCheck.Verdict;
import bindery.base.NodeApi;
import bindery.log.v1.Feeder;
import bindery.log.v1.FeederFinding;
import bindery.log.v1.Source;
import bindery.util.Plural;
import bindery.v1.Problem;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Lists the findings that feeders report only for information. They have their own health check,
 * because all problems of a check share its verdict.
 */
public final class ServerNotes {
  private ServerNotes() {}

  static boolean isNote(FeederFinding finding) {
    return finding.getName().startsWith(NodeApi.NOTE_PREFIX) && !finding.getHidesLeases();
  }

  /** Returns a passed check with the notes of these sources; empty if there is none. */
  public static Optional<HealthCheck> check(List<Source> sources) {
    List<Problem> notes = new ArrayList<>();
    for (Source source : sources) {
      for (Feeder feeder : source.getFeedersList()) {
        feeder.getFindingsList().stream()
            .filter(ServerNotes::isNote)
            .forEach(finding -> notes.add(toProblem(source, feeder, finding)));
      }
    }
    String text = Plural.of(notes.size(), "note") + " (see bindery health)";
    return notes.isEmpty()
        ? Optional.empty()
        : Optional.of(new HealthCheck(CheckType.SERVER_NOTE, Verdict.OK, text, notes));
  }

  // It lists no sources, because installed alert rules fire for every problem that has one.
  private static Problem toProblem(Source source, Feeder feeder, FeederFinding finding) {
    String check = finding.getName().substring(NodeApi.NOTE_PREFIX.length());
    return CheckType.SERVER_NOTE.problem(
        "source %s, check %s of feeder %s: %s"
            .formatted(source.getName(), check, feeder.getName(), finding.getMessage()));
  }
}

package bindery.deploy.kea;

import bindery.deploy.testbed.DocCommands;
import bindery.deploy.testbed.Testbed;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** Provides the commands of docs/recover.md, and runs them in a testbed's directory. */
record RecoverPage(Testbed testbed, List<DocCommands.Step> steps) {
  static RecoverPage read(Testbed testbed) throws IOException {
    return new RecoverPage(testbed, DocCommands.read(Path.of("..", "docs", "recover.md")));
  }

  /** Returns the first step with this word after {@code sh}. */
  DocCommands.Step step(String target) {
    return steps.stream().filter(step -> step.target().equals(target)).findFirst().orElseThrow();
  }

  /** Returns an export that tolerates exit code 6, because the page expects warnings. */
  String exportCommand(String target) {
    return step(target).commands().strip() + " || [ $? = 6 ]";
  }

  /** Returns the export from the running node with this API address. */
  String exportFrom(String apiAddress) {
    return exportCommand("export").replace("--server n1", "--server " + apiAddress);
  }

  /** Returns the command line of a shell that runs these commands with the packaged program. */
  List<String> shell(String commands) {
    return List.of(
        "sh",
        "-ec",
        "exec 2>&1; cd %s; PATH=%s:$PATH; %s"
            .formatted(testbed.directory(), testbed.program().binDirectory(), commands));
  }
}

package bindery.deploy.kea;

import bindery.deploy.testbed.DocCommands;
import bindery.deploy.testbed.Testbed;
import bindery.deploy.testbed.kea.KeaHostNamespaces;
import bindery.deploy.testbed.kea.KeaLeaseBackend;
import java.util.List;

/** Builds the shell commands that empty and fill the first Kea server's lease file or database. */
record LeaseStorage(Testbed testbed, KeaLeaseBackend backend) {
  boolean isDatabase() {
    return backend != KeaLeaseBackend.FILE;
  }

  String deleteCommand() {
    return isDatabase()
        ? "echo 'DELETE FROM lease6' | " + program() + " " + login() + " kea"
        : "find " + testbed.kea().leaseDirectory() + " -type f -delete";
  }

  /** Returns the step of docs/recover.md that loads an export, with this test's paths and login. */
  DocCommands.Step loadStep(List<DocCommands.Step> runbook) {
    DocCommands.Step step =
        runbook.stream()
            .filter(it -> it.commands().startsWith(program()))
            .findFirst()
            .orElseThrow();
    String commands =
        step.commands()
            .replace("/var/lib/kea", testbed.kea().leaseDirectory().toString())
            .replace("/usr/share/doc/bindery", testbed.program().home().toString())
            .replaceFirst("-h localhost (-U kea|-u kea -p)", login());
    return new DocCommands.Step(step.target(), commands, step.expectedOutput());
  }

  private String program() {
    return switch (backend) {
      case FILE -> "find";
      case MARIADB -> "mariadb";
      case DATABASE, SHARED -> "psql";
    };
  }

  private String login() {
    String user = backend == KeaLeaseBackend.MARIADB ? "-u kea -ptest" : "-U postgres";
    return "-h " + KeaHostNamespaces.NODES_ADDRESS + " " + user;
  }
}

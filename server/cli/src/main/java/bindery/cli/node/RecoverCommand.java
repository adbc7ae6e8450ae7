package bindery.cli.node;

import bindery.command.CommandException;
import bindery.command.ExitCode;
import bindery.node.config.SettingType;
import bindery.raft.storage.QuorumLossRecovery;
import bindery.store.model.StoreException;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * Implements {@code bindery recover}, which creates a new cluster from a surviving member's data
 * directory after the permanent loss of a majority.
 */
@Command(
    name = "recover",
    description = {
      "Makes of the data folder of a member that is left, and stopped, that of a new cluster's"
          + " first node, when a majority of the members is lost for good: the same rows, with all"
          + " that its log holds, the same DUID, a new incarnation, so that every feeder tells all"
          + " it knows anew. What only lost members had acknowledged is missing.",
      "Refused while a node runs on the folder, while any other member answers on its Raft address,"
          + " and as long as the cluster can still elect a leader (then: bindery member replace)."
          + " The folder is only read, and nothing is overwritten."
    },
    footer = {
      "",
      "Exit codes: 0 made, 1 refused or failed, 2 usage, 3 the rows cannot be read or do not"
          + " agree.",
      "Example: bindery recover /var/lib/bindery --into /var/lib/bindery-new --node m1 --lost n2,n3"
    },
    mixinStandardHelpOptions = true)
public final class RecoverCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(
      index = "0",
      paramLabel = "DATA",
      description =
          "The data folder of the member that is left: of several, that of the highest"
              + " revision.")
  private Path data = Path.of("");

  @Option(
      names = "--into",
      required = true,
      paramLabel = "FOLDER",
      description = "The new node's data folder; made, must be empty if it is there.")
  private Path into = Path.of("");

  @Option(
      names = "--node",
      required = true,
      paramLabel = "NAME",
      description = "The new node's name: one that no member had.")
  private String node = "";

  @Option(
      names = "--lost",
      required = true,
      split = ",",
      paramLabel = "NAME",
      description = "The members that are lost for good and will never run again.")
  private List<String> lost = List.of();

  @Option(
      names = "--cluster",
      paramLabel = "NAME",
      description = "The new cluster's name. Default: the old one's.")
  private @Nullable String cluster;

  @Override
  public Integer call() throws CommandException, IOException {
    String clusterName = cluster;
    QuorumLossRecovery.Target target =
        new QuorumLossRecovery.Target(
            into,
            clusterName == null
                ? Optional.empty()
                : Optional.of(parseName(spec, "--cluster", clusterName)),
            parseName(spec, "--node", node));
    QuorumLossRecovery.RecoveryResult recovered;
    try {
      recovered = QuorumLossRecovery.recover(data, Set.copyOf(lost), target);
    } catch (StoreException e) {
      // The error names a temporary copy that no longer exists.
      String copied = into.resolve("store").toString();
      String error = e.messageWithoutRemedy().replace(copied, data.resolve("store").toString());
      throw new CommandException(
          ExitCode.UNHEALTHY,
          error
              + "; nothing was made, and "
              + data
              + " is as it was: keep it, and take the folder of another member, or the last"
              + " snapshot (bindery snapshot restore)",
          e);
    }
    printResult(recovered);
    printNextSteps(recovered);
    return ExitCode.OK.number();
  }

  private void printResult(QuorumLossRecovery.RecoveryResult recovered) {
    PrintWriter out = spec.commandLine().getOut();
    SnapshotVerifyCommand.printReport(recovered.report(), out);
    out.println("flushed " + recovered.flushedIndex());
    out.println("from-log " + recovered.replayedEntries());
    out.println("duid " + recovered.duid());
    out.println("incarnation-before " + recovered.previousIncarnation());
    out.println("incarnation " + recovered.incarnation());
    out.flush();
  }

  private void printNextSteps(QuorumLossRecovery.RecoveryResult recovered) {
    PrintWriter err = spec.commandLine().getErr();
    recovered.warnings().forEach(warning -> err.println("Warning: " + warning));
    err.println(
        "made " + into + " for node " + node + ", up to revision " + recovered.report().revision());
    err.println("Of this, what the log held last may never have been acknowledged.");
    err.println("What only lost members had acknowledged is missing until feeders tell it anew.");
    err.println("Next:");
    err.println("1. See that no node of the old cluster ever runs again: both have one DUID.");
    err.println(
        "2. Move "
            + data
            + " away, and keep it as it is. Move "
            + into
            + " to its place, and give it to the user who runs the node (chown -R). Start "
            + node
            + " with itself as the only member.");
    err.println(
        "3. Point every feeder at it: the new incarnation has each tell all it knows; bindery"
            + " source list shows which have.");
    err.println(
        "4. For each further node: an empty data folder, a new name, join: true; then bindery"
            + " member add and promote.");
    err.flush();
  }

  /** Validates a node or cluster name that was given as that option. */
  static String parseName(CommandSpec spec, String option, String text) {
    try {
      return SettingType.NAME.parser().apply(text);
    } catch (IllegalArgumentException e) {
      throw new ParameterException(
          spec.commandLine(),
          option + ": \"" + text + "\" (expected " + SettingType.NAME.expected() + ")",
          e);
    }
  }
}

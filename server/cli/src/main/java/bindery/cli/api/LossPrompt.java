package bindery.cli.api;

import bindery.apiclient.ApiException;
import bindery.command.CommandException;
import bindery.command.Confirmation;
import java.io.PrintWriter;
import java.util.List;

/** Reads from the cluster what a destructive command would remove, and has it confirmed. */
@FunctionalInterface
public interface LossPrompt {
  /** Returns normally if the command may continue. */
  void confirm() throws ApiException, CommandException, InterruptedException;

  /**
   * Runs the prompt if an operator may be present.
   *
   * <p>With redirected output, the caller may be a script. A failure to read the cluster must then
   * not replace the command's own retries, message and exit code.
   */
  static void runIfRequired(Confirmation confirmation, PrintWriter err, LossPrompt prompt)
      throws ApiException, CommandException, InterruptedException {
    if (!confirmation.isRequired()) {
      return;
    }
    try {
      prompt.confirm();
    } catch (ApiException e) {
      if (confirmation.needsAnswer()) {
        throw e;
      }
      if (e.kind() != ApiException.Kind.NOT_FOUND) {
        confirmation.awaitCancel(
            err, List.of("Cannot check whether this command removes data: " + e.getMessage()));
      }
    }
  }
}

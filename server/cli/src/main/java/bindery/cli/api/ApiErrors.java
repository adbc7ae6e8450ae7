package bindery.cli.api;

import bindery.apiclient.ApiException;
import bindery.command.CommandException;
import bindery.command.ExitCode;

/** Converts failed API calls into command errors with the matching exit code. */
public final class ApiErrors {
  private ApiErrors() {}

  public static CommandException of(ApiException e) {
    return of(e, "");
  }

  /**
   * Converts a failed API call that changes state.
   *
   * @param checkCommand the command that shows whether the change was applied
   */
  public static CommandException ofChange(ApiException e, String checkCommand) {
    return of(
        e, e.kind() == ApiException.Kind.UNKNOWN_OUTCOME ? " (see: " + checkCommand + ")" : "");
  }

  private static CommandException of(ApiException e, String hint) {
    ExitCode exitCode =
        switch (e.kind()) {
          case UNREACHABLE -> ExitCode.UNREACHABLE;
          case REFUSED, FENCED -> ExitCode.REFUSED;
          case NOT_FOUND -> ExitCode.NOTHING_FOUND;
          case UNKNOWN_OUTCOME, RESTORED -> ExitCode.INCOMPLETE;
          case OTHER -> ExitCode.ERROR;
        };
    return new CommandException(exitCode, e.getMessage() + hint, e);
  }
}

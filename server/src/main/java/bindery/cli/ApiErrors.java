package bindery.cli;

import bindery.api.ApiException;

/** Converts failed API calls into command errors with the matching exit code. */
final class ApiErrors {
  private ApiErrors() {}

  /** What a failed call to the API means for the command that made it. */
  static CommandException of(ApiException e) {
    return of(e, "");
  }

  /**
   * The same for a command that changes something.
   *
   * @param look the command that shows whether it was changed
   */
  static CommandException ofChange(ApiException e, String look) {
    return of(e, e.kind() == ApiException.Kind.UNKNOWN_OUTCOME ? " (see: " + look + ")" : "");
  }

  private static CommandException of(ApiException e, String advice) {
    ExitCode exitCode =
        switch (e.kind()) {
          case UNREACHABLE -> ExitCode.UNREACHABLE;
          case REFUSED, FENCED -> ExitCode.REFUSED;
          case NOT_FOUND -> ExitCode.NOTHING_FOUND;
          case UNKNOWN_OUTCOME, RESTORED -> ExitCode.INCOMPLETE;
          case FAULT -> ExitCode.ERROR;
        };
    return new CommandException(exitCode, e.getMessage() + advice, e);
  }
}

package bindery.command;

/** Defines the process exit codes of the {@code bindery} command. */
public enum ExitCode {
  OK(0),
  /** Any other error, such as an unreadable file. */
  ERROR(1),
  /** The command line or configuration is invalid; nothing was done. */
  USAGE(2),
  UNHEALTHY(3),
  /** The answer is complete and empty. */
  NOTHING_FOUND(4),
  REFUSED(5),
  /** The answer was interrupted, or the outcome is unknown. */
  INCOMPLETE(6),
  UNREACHABLE(7),
  /** The input was fed, but some updates were rejected and reported. */
  REJECTS(8),
  /** The reader of standard output closed it early; the same code as for SIGPIPE. */
  READER_GONE(141);

  private final int number;

  ExitCode(int number) {
    this.number = number;
  }

  public int number() {
    return number;
  }
}

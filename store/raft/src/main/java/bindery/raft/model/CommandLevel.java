package bindery.raft.model;

/** Defines the cluster level that a proposed command requires, in {@code Command.level}. */
public final class CommandLevel {
  /** For a command that every cluster level supports. */
  public static final int ANY = 1;

  private CommandLevel() {}
}

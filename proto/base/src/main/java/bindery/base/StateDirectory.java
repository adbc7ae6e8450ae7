package bindery.base;

import java.nio.file.Path;
import java.util.Map;

/** Locates the directory in which Bindery keeps a user's state by default. */
public final class StateDirectory {
  private StateDirectory() {}

  /** Returns {@code bindery} below {@code $XDG_STATE_HOME}, or else {@code ~/.local/state}. */
  public static Path of(Map<String, String> environment) {
    String state = environment.getOrDefault("XDG_STATE_HOME", "");
    String home = environment.getOrDefault("HOME", System.getProperty("user.home", "."));
    Path base = state.isEmpty() ? Path.of(home, ".local", "state") : Path.of(state);
    return base.resolve("bindery").toAbsolutePath();
  }
}

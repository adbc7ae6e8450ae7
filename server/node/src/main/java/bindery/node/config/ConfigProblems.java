package bindery.node.config;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Collects all problems in a configuration, so that they are reported together. */
public final class ConfigProblems {
  /** Thrown for a value with invalid parts; each error states what was expected. */
  static final class InvalidValueException extends IllegalArgumentException {
    private final transient List<String> errors;

    private InvalidValueException(List<String> errors) {
      super(String.join("; ", errors));
      this.errors = List.copyOf(errors);
    }

    List<String> errors() {
      return errors;
    }
  }

  private final List<String> found = new ArrayList<>();

  public void add(String problem) {
    found.add(problem);
  }

  boolean isEmpty() {
    return found.isEmpty();
  }

  public List<String> list() {
    return List.copyOf(found);
  }

  void collect(String part, Runnable parser) {
    var unused =
        collect(
            part,
            part,
            () -> {
              parser.run();
              return part;
            });
  }

  /** Parses one part and returns its value, or records an error and returns {@code fallback}. */
  <T> T collect(String part, T fallback, Supplier<T> parser) {
    try {
      return parser.get();
    } catch (InvalidValueException e) {
      e.errors().forEach(error -> add(part, error));
    } catch (IllegalArgumentException e) {
      add(part, String.valueOf(e.getMessage()));
    }
    return fallback;
  }

  private void add(String part, String error) {
    found.add((part.isEmpty() ? "\"\"" : part) + ": " + error);
  }

  void throwIfAny() {
    if (!found.isEmpty()) {
      throw new InvalidValueException(found);
    }
  }

  /**
   * Passes each item of a comma-separated list to the reader, including its surrounding spaces.
   *
   * @throws InvalidValueException with the errors of all items that the reader rejected
   */
  public static void readList(String text, Consumer<String> reader) {
    ConfigProblems problems = new ConfigProblems();
    for (String part : text.split(",", -1)) {
      problems.collect(part.strip(), () -> reader.accept(part));
    }
    problems.throwIfAny();
  }
}

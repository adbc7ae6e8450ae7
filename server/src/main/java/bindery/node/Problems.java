package bindery.node;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** All that is wrong with a configuration, gathered so that it can be told together. */
final class Problems {
  /** A value with faults in its parts; each is a text that says what was expected. */
  static final class Found extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    private final transient List<String> faults;

    private Found(List<String> faults) {
      super(String.join("; ", faults));
      this.faults = List.copyOf(faults);
    }

    /** One or more. */
    List<String> faults() {
      return faults;
    }
  }

  private final List<String> found = new ArrayList<>();

  void add(String problem) {
    found.add(problem);
  }

  boolean isEmpty() {
    return found.isEmpty();
  }

  List<String> list() {
    return List.copyOf(found);
  }

  /** Reads a part; if it cannot be read, that is a fault of it. */
  void gather(String part, Runnable reading) {
    var unused =
        gather(
            part,
            part,
            () -> {
              reading.run();
              return part;
            });
  }

  /**
   * Reads a part, and gives its value.
   *
   * @param otherwise given if it cannot be read, which is a fault of it
   */
  <T> T gather(String part, T otherwise, Supplier<T> reading) {
    try {
      return reading.get();
    } catch (Found e) {
      e.faults().forEach(fault -> add(part, fault));
    } catch (IllegalArgumentException e) {
      add(part, String.valueOf(e.getMessage()));
    }
    return otherwise;
  }

  private void add(String part, String fault) {
    found.add((part.isEmpty() ? "\"\"" : part) + ": " + fault);
  }

  /**
   * Ends the reading.
   *
   * @throws Found if there was any fault
   */
  void throwIfAny() {
    if (!found.isEmpty()) {
      throw new Found(found);
    }
  }

  /**
   * Passes each item of a comma-separated list to the reader, including its surrounding spaces.
   *
   * @throws Found with the errors of all items that the reader rejected
   */
  static void readList(String text, Consumer<String> reader) {
    Problems problems = new Problems();
    for (String part : text.split(",", -1)) {
      problems.gather(part.strip(), () -> reader.accept(part));
    }
    problems.throwIfAny();
  }
}

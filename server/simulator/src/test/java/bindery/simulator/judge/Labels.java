package bindery.simulator.judge;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/** Converts between enum constants and the words in the simulator's input and output. */
public final class Labels {
  private Labels() {}

  /** Returns, for example, {@code lost-silent} for {@code LOST_SILENT}. */
  public static String of(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /**
   * Returns the constant with this label, or throws {@link IllegalArgumentException}.
   *
   * @param noun names the type in the error message
   */
  public static <E extends Enum<E>> E parse(Class<E> type, String noun, String label) {
    List<String> labels = Arrays.stream(type.getEnumConstants()).map(Labels::of).toList();
    if (!labels.contains(label)) {
      throw new IllegalArgumentException(
          "unknown %s \"%s\" (expected one of %s)"
              .formatted(noun, label, String.join(", ", labels)));
    }
    return type.getEnumConstants()[labels.indexOf(label)];
  }
}

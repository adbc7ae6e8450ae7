package bindery.store.apply;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.Command;
import bindery.store.BindingStore;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that {@link RandomLog} keeps up with {@code log.proto}. */
@Tag("slow")
final class RandomLogTest {
  private static final int LOGS_MAX = 1_000;

  // The store assigns these. They are in the message because it is also a row.
  private static final Set<String> NEVER_PROPOSED =
      Set.of("bindery.log.v1.Link.id", "bindery.log.v1.Link.version");

  @Test
  void logs_setEveryFieldAndEnumValueOfAnEntry(@TempDir Path directory) {
    Set<String> unset = new TreeSet<>();
    addDeclared(Command.getDescriptor(), unset);
    for (int seed = 1; seed <= LOGS_MAX && !unset.equals(NEVER_PROPOSED); seed++) {
      RandomLog log = new RandomLog(seed);
      try (BindingStore store = log.open(directory.resolve("store-" + seed))) {
        for (int index = 0; index < RandomLog.LENGTH; index++) {
          removeSet(log.applyNext(store).command(), unset);
        }
      }
    }
    assertThat(unset).as("the fields that RandomLog never sets").isEqualTo(NEVER_PROPOSED);
  }

  private static void addDeclared(Descriptor message, Set<String> names) {
    for (FieldDescriptor field : message.getFields()) {
      if (names.add(field.getFullName()) && field.getType() == FieldDescriptor.Type.MESSAGE) {
        addDeclared(field.getMessageType(), names);
      } else if (field.getType() == FieldDescriptor.Type.ENUM) {
        // The first value is the default, which is not encoded.
        field.getEnumType().getValues().stream()
            .skip(1)
            .forEach(value -> names.add(value.getFullName()));
      }
    }
  }

  private static void removeSet(Object value, Set<String> names) {
    if (value instanceof Message message) {
      message
          .getAllFields()
          .forEach(
              (field, content) -> {
                names.remove(field.getFullName());
                removeSet(content, names);
              });
    } else if (value instanceof List<?> repeated) {
      repeated.forEach(each -> removeSet(each, names));
    } else if (value instanceof EnumValueDescriptor constant) {
      names.remove(constant.getFullName());
    }
  }
}

package bindery.store.migrate;

import static bindery.store.row.Schema.LEVEL_MIN;
import static org.assertj.core.api.Assertions.assertThat;

import bindery.log.v1.Command;
import bindery.store.BindingStore;
import bindery.store.StoreView;
import bindery.store.apply.RandomLog;
import bindery.store.model.ClusterTime;
import bindery.store.tool.StoreDigest;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.Message;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a field of a log entry has no effect below the level that introduced it. */
final class LogFieldLevelsTest {
  private static final Map<Integer, String> FIELDS_BY_LEVEL =
      Map.of(
          2, "PutLink.expected_links_changed",
          5, "OpenSession.long_running Item.unchanged",
          6,
              "Command.remove_feeder Command.force_resync Group.source_clock_millis Item.coverage"
                  + " BeginSync.replays_journal Exchange.relays_unknown"
                  + " Exchange.one_lease_per_address Lease.registered Lease.ended_at",
          7, "Command.report_findings Exchange.current Lease.end_reason_assumed",
          8, "Command.change_links Exchange.report_conflicts Lease.expected_version",
          10,
              "OpenSession.guest_of OpenSession.takes_over OpenSession.former_guest"
                  + " OpenSession.awaits_repair",
          11, "OpenSession.host OpenSession.is_requested OpenSession.former_address Group.host");

  // The fields that need no translation. Never raise this number.
  private static final int OTHER_FIELDS = 109;

  @Test
  void newField_isListedWithItsLevel() {
    Set<String> others = new HashSet<>();
    addUnlisted(Command.getDescriptor(), fieldsOf(level -> true), others);

    assertThat(others).as("add the new field to FIELDS_BY_LEVEL").hasSize(OTHER_FIELDS);
  }

  @Test
  void fieldsOfALevel_areRemovedFromEntriesOfDeletedLevels(@TempDir Path directory) {
    Set<String> unseen = new HashSet<>(fieldsOf(level -> level <= LEVEL_MIN));
    for (int seed = 1; !unseen.isEmpty(); seed++) {
      assertThat(seed).as("RandomLog never sets %s", unseen).isLessThan(1_000);
      RandomLog log = new RandomLog(seed);
      try (BindingStore store = log.open(directory.resolve("store-" + seed))) {
        for (int index = 0; index < RandomLog.LENGTH; index++) {
          Command entry = log.applyNext(store).command();
          unseen.removeIf(field -> checkTranslation(entry, field));
        }
      }
    }
  }

  /** Returns false if the entry lacks the field. */
  private static boolean checkTranslation(Command entry, String field) {
    Command cleared = without(entry, Set.of(field));
    if (cleared.equals(entry)) {
      return false;
    }
    for (int level = 1; levelIgnores(level, field); level++) {
      EntryTranslator translator = new EntryTranslator(level, new ClusterTime(0), List.of());
      Command translated = translator.translate(entry);
      // The translator either removes the field, or overwrites it.
      assertThat(translated)
          .as("EntryTranslator must remove %s at level %s", field, level)
          .isIn(without(translated, Set.of(field)), translator.translate(cleared));
    }
    return true;
  }

  private static boolean levelIgnores(int level, String field) {
    return fieldsOf(each -> each > level).contains(field);
  }

  @Test
  void fieldsOfTheHigherLevel_changeNoRowAtTheLowerLevel(@TempDir Path directory) {
    Set<String> fields = fieldsOf(level -> level > LEVEL_MIN);
    // Every third log begins at the lower level.
    for (int seed = 3; seed <= 60 && !fields.isEmpty(); seed += 3) {
      RandomLog log = new RandomLog(seed);
      try (BindingStore store = log.open(directory.resolve("with-" + seed));
          BindingStore twin = log.open(directory.resolve("without-" + seed))) {
        for (int index = 0; index < RandomLog.LENGTH; index++) {
          Command entry = log.applyNext(store).command();
          if (entry.getSetCluster().getLevel() > LEVEL_MIN) {
            break;
          }
          var unused = twin.apply(1, index, without(entry, fields));
          assertThat(digest(store))
              .as("level %s must ignore %s", LEVEL_MIN, fields)
              .isEqualTo(digest(twin));
        }
      }
    }
  }

  private static StoreDigest digest(BindingStore store) {
    try (StoreView view = store.view()) {
      return StoreDigest.read(view, () -> false);
    }
  }

  private static Set<String> fieldsOf(IntPredicate isSelected) {
    Set<String> fields = new HashSet<>();
    FIELDS_BY_LEVEL.forEach(
        (level, names) -> {
          if (isSelected.test(level)) {
            fields.addAll(List.of(names.split(" ", -1)));
          }
        });
    return fields;
  }

  private static void addUnlisted(Descriptor message, Set<String> listed, Set<String> found) {
    for (FieldDescriptor field : message.getFields()) {
      if (!listed.contains(name(field))) {
        found.add(name(field));
      }
      if (field.getJavaType() == JavaType.MESSAGE) {
        addUnlisted(field.getMessageType(), listed, found);
      }
    }
  }

  private static Command without(Command entry, Set<String> fields) {
    return (Command) cleared(entry, fields);
  }

  private static Object cleared(Object value, Set<String> fields) {
    if (value instanceof List<?> repeated) {
      return repeated.stream().map(each -> cleared(each, fields)).toList();
    }
    if (!(value instanceof Message message)) {
      return value;
    }
    Message.Builder copy = message.newBuilderForType();
    message
        .getAllFields()
        .forEach(
            (field, content) -> {
              if (!fields.contains(name(field))) {
                copy.setField(field, cleared(content, fields));
              }
            });
    return copy.build();
  }

  private static String name(FieldDescriptor field) {
    return field.getContainingType().getName() + "." + field.getName();
  }
}

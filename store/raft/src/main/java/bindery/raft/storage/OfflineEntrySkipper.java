package bindery.raft.storage;

import bindery.log.v1.Command;
import bindery.log.v1.Group;
import bindery.store.BindingStore;
import bindery.store.tool.OfflineStoreCopier;
import com.google.protobuf.InvalidProtocolBufferException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;

/**
 * Lets an operator mark a log entry as skipped on a stopped node, when applying it would crash
 * every member. Neither the log nor the store is changed: the node reads the mark at startup and
 * records the skip in its store.
 */
public final class OfflineEntrySkipper {
  private static final int LISTED_MAX = 10;

  private final StoppedDataDirectory directory;
  private final RaftLogFiles log;
  private final long applied;

  private OfflineEntrySkipper(StoppedDataDirectory directory) throws IOException {
    this.directory = directory;
    log = RaftLogFiles.scan(directory.log());
    applied = BindingStore.readAppliedIndex(directory.store()).index();
  }

  /**
   * A log entry that could be skipped.
   *
   * @param name identifies it on every member: index, term and hash
   * @param bytes the size of its command
   * @param description its kind and its feeders, for display
   * @param wasInterrupted whether the node exited while applying it
   */
  public record LoggedEntry(
      long index, String name, int bytes, String description, boolean wasInterrupted) {}

  /**
   * The entries that could be skipped.
   *
   * @param entries the largest unflushed entries and the one that the node exited in, by index; at
   *     most 11
   * @param damage the log damage at which reading stopped, if any
   */
  public record Candidates(List<LoggedEntry> entries, Optional<String> damage) {
    public Candidates {
      entries = List.copyOf(entries);
    }
  }

  public static Candidates candidates(Path dataDirectory) throws IOException {
    try (StoppedDataDirectory directory = StoppedDataDirectory.open(dataDirectory)) {
      return new OfflineEntrySkipper(directory).candidates();
    }
  }

  /**
   * Makes the node skip an entry from its next start, and returns the entry's full name.
   *
   * @param entry its index, or the full name from another member if this log lacks the entry
   * @throws IOException if the node is running, the entry is not in the log or is already partly or
   *     fully applied, or the disk fails; nothing is changed then
   */
  public static String skip(Path dataDirectory, String entry) throws IOException {
    try (StoppedDataDirectory directory = StoppedDataDirectory.open(dataDirectory)) {
      return new OfflineEntrySkipper(directory).skip(entry);
    }
  }

  private Candidates candidates() throws IOException {
    long interruptedIndex = ApplyMarkerFile.readInterruptedIndex(directory.path());
    List<LoggedEntry> largest = new ArrayList<>();
    Optional<String> damage =
        log.read(
            applied + 1,
            entry -> {
              if (entry.hasStateMachineLogEntry()) {
                largest.add(toLoggedEntry(entry, interruptedIndex));
                if (largest.size() > LISTED_MAX + 1) {
                  largest.sort(
                      Comparator.comparing(LoggedEntry::wasInterrupted)
                          .thenComparing(LoggedEntry::bytes)
                          .reversed());
                  largest.remove(largest.size() - 1);
                }
              }
            });
    largest.sort(Comparator.comparing(LoggedEntry::index));
    return new Candidates(largest, damage);
  }

  private String skip(String text) throws IOException {
    SkippedEntries.Entry entry = text.contains(":") ? parseName(text) : findInLog(text);
    if (entry.index() <= applied) {
      throw new IOException(
          "the store in %s has already applied entry %s (expected an index above %s)"
              .formatted(directory.store(), entry.index(), applied));
    }
    if (OfflineStoreCopier.hasPartialEntry(directory.store())) {
      throw new IOException(
          String.format(
              "the store in %s has partly applied the entry after %s, which other members may not"
                  + " have done; skip the entry on the other members and start them, then replace"
                  + " this member (bindery member replace)",
              directory.store(), applied));
    }
    SkippedEntries.read(directory.path()).add(directory.path(), entry);
    return entry.toString();
  }

  private static SkippedEntries.Entry parseName(String text) throws IOException {
    try {
      return SkippedEntries.Entry.parse(text);
    } catch (IllegalArgumentException e) {
      throw new IOException(
          "invalid entry \""
              + text
              + "\" (expected INDEX, or INDEX:TERM:HASH as printed on another member)",
          e);
    }
  }

  private SkippedEntries.Entry findInLog(String text) throws IOException {
    long index;
    try {
      index = Long.parseLong(text);
    } catch (NumberFormatException e) {
      throw new IOException(
          "invalid entry \"" + text + "\" (expected a log index, such as 4711)", e);
    }
    List<SkippedEntries.Entry> found = new ArrayList<>();
    Optional<String> damage =
        log.read(
            index,
            entry -> {
              if (entry.getIndex() == index && entry.hasStateMachineLogEntry()) {
                found.add(nameOf(entry));
              }
            });
    if (found.isEmpty()) {
      throw new IOException(
          "the Raft log in "
              + directory.log()
              + " has no command at index "
              + index
              + damage.map(description -> " (the log is damaged: " + description + ")").orElse("")
              + " (expected an index that bindery skip-entry lists when run without ENTRY; if"
              + " another member has the entry, give the full name printed there:"
              + " INDEX:TERM:HASH)");
    }
    return found.get(0);
  }

  private static SkippedEntries.Entry nameOf(LogEntryProto entry) {
    return SkippedEntries.Entry.of(
        entry.getIndex(), entry.getTerm(), entry.getStateMachineLogEntry().getLogData());
  }

  private static LoggedEntry toLoggedEntry(LogEntryProto entry, long interruptedIndex) {
    var data = entry.getStateMachineLogEntry().getLogData();
    String description;
    try {
      description = describe(Command.parseFrom(data.asReadOnlyByteBuffer()));
    } catch (InvalidProtocolBufferException e) {
      description = "unparsable command";
    }
    return new LoggedEntry(
        entry.getIndex(),
        nameOf(entry).toString(),
        data.size(),
        description,
        entry.getIndex() == interruptedIndex);
  }

  private static String describe(Command command) {
    if (!command.hasApply()) {
      return command.getKindCase().name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
    Set<String> feeders = new TreeSet<>();
    int items = 0;
    for (Group group : command.getApply().getGroupsList()) {
      feeders.add(group.getSource() + "/" + group.getFeeder());
      items += group.getItemsCount();
    }
    return "updates " + items + " from " + String.join(",", feeders);
  }
}

package bindery.released;

import com.fasterxml.jackson.databind.json.JsonMapper;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;

/**
 * Gives access to the files recorded from one released version. Each subdirectory of the test
 * resource {@code released} is one version.
 */
public record Released(Path directory) {
  private static final Path ROOT = Path.of("src", "test", "resources", "released");
  private static final Pattern NAME = Pattern.compile("level-(\\d+)(-.+)?");

  /** Returns every release. */
  public static List<Released> all() throws IOException {
    try (Stream<Path> directories = Files.list(ROOT)) {
      return directories.filter(Files::isDirectory).sorted().map(Released::new).toList();
    }
  }

  /**
   * Returns the releases whose data a test should open. That is every release, or with the system
   * property {@code released.few}, the last release of the oldest and of the two newest levels.
   */
  public static List<Released> selected() throws IOException {
    return Boolean.getBoolean("released.few") ? few(all()) : all();
  }

  /** Selects from releases that are sorted by name. */
  static List<Released> few(List<Released> releases) {
    NavigableMap<Integer, Released> lastOfLevel = new TreeMap<>();
    releases.forEach(each -> lastOfLevel.put(each.level(), each));
    return List.of(
        lastOfLevel.firstEntry().getValue(),
        lastOfLevel.lowerEntry(lastOfLevel.lastKey()).getValue(),
        lastOfLevel.lastEntry().getValue());
  }

  /** Returns the releases whose interfaces this version must keep. */
  public static List<Released> withInterfaces() throws IOException {
    return all().stream().filter(each -> Files.exists(each.file("commands.txt"))).toList();
  }

  public Path file(String name) {
    return directory.resolve(name);
  }

  /** Returns the cluster level of the recorded data. */
  public int level() {
    Matcher name = NAME.matcher(toString());
    if (!name.matches()) {
      throw new IllegalStateException(directory + " (expected level-N or level-N-VERSION)");
    }
    return Integer.parseInt(name.group(1));
  }

  /** Returns the release's answers to the recorded queries, one binding for each line of JSON. */
  public List<String> answers() throws IOException {
    try (InputStream in = new GZIPInputStream(Files.newInputStream(file("answers.json.gz")))) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
    }
  }

  /** Returns when the node gave its last answer before it was killed, in seconds since 1970. */
  public long endTime() throws IOException {
    List<String> answers = answers();
    String last = answers.get(answers.size() - 1);
    return JsonMapper.builder().build().readTree(last).get("base_time").longValue();
  }

  /** Extracts one of this version's archives into a directory. */
  public void unpack(String name, Path into) throws IOException, InterruptedException {
    tar("-xzf", file(name).toString(), "-C", into.toString());
  }

  /** Creates one of this version's archives from {@code data}, without RocksDB's own log files. */
  void packData(String name, Path parent) throws IOException, InterruptedException {
    tar("-czf", file(name).toString(), "-C", parent.toString(), "--exclude=LOG*", "data");
  }

  private static void tar(String... arguments) throws IOException, InterruptedException {
    List<String> command = Stream.concat(Stream.of("tar"), Stream.of(arguments)).toList();
    if (new ProcessBuilder(command).inheritIO().start().waitFor() != 0) {
      throw new IOException("failed: " + String.join(" ", command));
    }
  }

  @Override
  public String toString() {
    return directory.getFileName().toString();
  }
}

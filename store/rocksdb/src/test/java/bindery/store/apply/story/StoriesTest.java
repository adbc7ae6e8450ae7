package bindery.store.apply.story;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import bindery.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Runs the stories of {@code docs/internals/apply-rules.md}, and the further ones in {@code
 * edge-cases.txt}. With {@code -Dstories=FILE}, it runs that file instead, and writes its timelines
 * with their results to {@code FILE.out}.
 */
final class StoriesTest {
  private static final Path PAGE = Checkout.file("docs/internals/apply-rules.md");
  private static final Path EDGE_CASES =
      Checkout.file("store/rocksdb/src/test/resources/bindery/store/apply/story/edge-cases.txt");

  // The formatter may break a comment's line after the colon.
  private static final Pattern CITATION = Pattern.compile("Story:[\\s*/]+([a-z0-9-]+)");

  private final Path directory;

  StoriesTest(@TempDir Path directory) {
    this.directory = directory;
  }

  @TestFactory
  Stream<DynamicTest> story_givesItsResults() throws IOException {
    String file = System.getProperty("stories");
    if (file != null) {
      return newStories(Checkout.file(file));
    }
    return committedStories().stream()
        .map(story -> dynamicTest(story.name(), () -> checkEveryResult(story)));
  }

  private void checkEveryResult(Story story) throws IOException {
    Story played = play(story);
    assertThat(story.differencesFrom(played)).as(story.name()).isEmpty();
    assertThat(story.steps()).as("each update and question has a result").isEqualTo(played.steps());
  }

  private Stream<DynamicTest> newStories(Path file) throws IOException {
    List<Story> stories = Story.read(file);
    Path output = Files.writeString(Path.of(file + ".out"), "");
    return stories.stream()
        .map(story -> dynamicTest(story.name(), () -> checkAndWrite(story, output)));
  }

  private void checkAndWrite(Story story, Path output) throws IOException {
    Story played = play(story);
    Files.writeString(output, played.format() + "\n", StandardOpenOption.APPEND);
    assertThat(story.differencesFrom(played)).as(story.name()).isEmpty();
  }

  @Test
  void storiesThatCommentsName_areOnThePage() throws IOException {
    List<String> cited = new ArrayList<>();
    for (Path source : Checkout.javaSources("main")) {
      if (source.startsWith(Checkout.file("store"))) {
        CITATION.matcher(Files.readString(source)).results().forEach(at -> cited.add(at.group(1)));
      }
    }

    assertThat(cited).isNotEmpty().isSubsetOf(Story.read(PAGE).stream().map(Story::name).toList());
    assertThat(committedStories()).extracting(Story::name).doesNotHaveDuplicates();
  }

  @Test
  void newStory_getsItsResults_andAWrongPredictionFails() throws IOException {
    Path output = Files.createFile(directory.resolve("new.txt.out"));
    Story story =
        parse("10:00 kea starts", "10:00 kea: grant alice 3fff:a::/56", "10:30 router -> nothing");

    assertThatThrownBy(() -> checkAndWrite(story, output))
        .hasMessageContaining(
            "new.txt:4: '10:30 router' gives [alice 3fff:a::/56 until 11:00] (expected [nothing])");
    assertThat(output).content().contains("10:00 kea: grant alice 3fff:a::/56 -> NEWEST");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "09:00 router | the time is earlier",
        "ten router | is no time",
        "10:00 kea sleeps | cannot read",
        "10:00 kea starts | has already started",
        "10:00 spare restarts | spare is not running",
        "10:00 kea ends resync | cannot end a resync",
        "10:00 kea: give alice 3fff:a::/56 | unknown update",
        "10:00 kea: grant alice 3fff:a::/56, old | unknown option",
        "10:00 kea: grant alice 3fff:a::/56, valid long | is no duration",
        "10:00 kea: grant nobody 3fff:a::/56 | the store rejects this update"
      })
  void badLine_isReportedWithItsNumber(String line, String message) throws IOException {
    Story story = parse("10:00 kea starts", line);

    assertThatThrownBy(() -> play(story)).hasMessageContainingAll("new.txt:3: ", message);
  }

  private Story parse(String... lines) throws IOException {
    String text = "story: new\n" + String.join("\n", lines);
    return Story.read(Files.writeString(directory.resolve("new.txt"), text)).get(0);
  }

  private Story play(Story story) throws IOException {
    return StoryPlayer.play(story, Files.createTempDirectory(directory, "store"));
  }

  private static List<Story> committedStories() throws IOException {
    return Stream.concat(Story.read(PAGE).stream(), Story.read(EDGE_CASES).stream()).toList();
  }
}

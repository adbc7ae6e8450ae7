package bindery.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Runs headless Chromium to dump the DOM of a page or take a screenshot. */
final class HeadlessChromium {
  private static final long TIMEOUT_SECONDS = 60;

  private final Path directory;

  /** Creates a runner that keeps the browser profile in {@code directory}. */
  HeadlessChromium(Path directory) {
    this.directory = directory;
  }

  /** Returns the DOM after the page's script has run. */
  String dumpDom(String url) throws IOException, InterruptedException {
    return run(List.of("--dump-dom", url));
  }

  void screenshot(String url, Path png, int width, int height, boolean isDark)
      throws IOException, InterruptedException {
    List<String> options = new ArrayList<>();
    if (isDark) {
      options.add("--force-dark-mode");
      options.add("--blink-settings=preferredColorScheme=0");
    }
    options.add("--window-size=" + width + "," + height);
    options.add("--hide-scrollbars");
    options.add("--screenshot=" + png.toAbsolutePath());
    options.add(url);
    run(options);
    assertThat(Files.size(png)).isGreaterThan(10_000);
  }

  private String run(List<String> options) throws IOException, InterruptedException {
    List<String> command =
        new ArrayList<>(
            List.of(
                "chromium",
                "--headless",
                "--no-sandbox",
                "--disable-gpu",
                "--disable-background-networking",
                "--user-data-dir=" + directory.resolve("profile"),
                "--virtual-time-budget=4000"));
    command.addAll(options);
    Path out = Files.createTempFile(directory, "chromium", ".out");
    Path err = Files.createTempFile(directory, "chromium", ".err");
    Process process =
        new ProcessBuilder(command)
            .redirectOutput(out.toFile())
            .redirectError(err.toFile())
            .start();
    if (!process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
      process.destroyForcibly();
      throw new AssertionError("timed out: " + command);
    }
    assertThat(process.exitValue()).as(() -> read(err)).isZero();
    assertThat(read(err)).doesNotContain("CONSOLE");
    return read(out);
  }

  private static String read(Path file) {
    try {
      return Files.readString(file, StandardCharsets.UTF_8);
    } catch (IOException e) {
      return e.toString();
    }
  }
}

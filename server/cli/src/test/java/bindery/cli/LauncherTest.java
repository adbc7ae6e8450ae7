package bindery.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import bindery.Checkout;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the arguments that the launcher script passes to Java, using a fake {@code java} that
 * prints them.
 */
final class LauncherTest {
  private static final Path SCRIPT = Checkout.file("deploy", "bin", "bindery");

  @TempDir private Path javaHome = Path.of("");

  @BeforeEach
  void createFakeJava() throws IOException {
    Path java = Files.createDirectories(javaHome.resolve("bin")).resolve("java");
    Files.writeString(java, "#!/bin/sh\nprintf '%s\\n' \"$@\"\n");
    assertThat(java.toFile().setExecutable(true)).isTrue();
  }

  private List<String> arguments(String command, Map<String, String> variables)
      throws IOException, InterruptedException {
    return arguments(SCRIPT, command, variables);
  }

  private List<String> arguments(Path script, String command, Map<String, String> variables)
      throws IOException, InterruptedException {
    ProcessBuilder builder =
        new ProcessBuilder("sh", script.toString(), command).redirectErrorStream(true);
    builder.environment().keySet().removeIf(name -> name.contains("JAVA"));
    builder.environment().put("JAVA_HOME", javaHome.toString());
    builder.environment().putAll(variables);
    Process process = builder.start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
    return output.lines().toList();
  }

  @Test
  void java_withoutUserOptions_getsTheDefaults() throws Exception {
    assertThat(arguments("node", Map.of()))
        .contains("-Xmx512m", "-XX:MaxDirectMemorySize=512m", "-XX:+UseG1GC")
        .endsWith("bindery.cli.Main", "node");
    assertThat(arguments("status", Map.of())).contains("-Xmx256m", "-XX:+UseSerialGC");
  }

  // A refused connection is recognized by the operating system's message.
  @ParameterizedTest
  @ValueSource(strings = {"node", "feed", "status"})
  void systemMessages_inAnyLocale_areEnglish(String command) throws Exception {
    Files.writeString(
        javaHome.resolve("bin").resolve("java"),
        "#!/bin/sh\necho \"<${LC_ALL-}> $LC_CTYPE $LC_MESSAGES\"\n");

    assertThat(arguments(command, Map.of("LC_ALL", "de_DE.UTF-8")))
        .containsExactly("<> de_DE.UTF-8 C");
  }

  @ParameterizedTest
  @CsvSource({"17.0.15, 0", "21.0.13, 0", "24, 2", "25.0.5, 2"})
  void java_24OrLater_getsNativeAccessOptions(String version, int options) throws Exception {
    Files.writeString(javaHome.resolve("release"), "JAVA_VERSION=\"" + version + "\"\n");

    assertThat(arguments("status", Map.of()))
        .filteredOn(argument -> argument.matches("--(enable-native|sun-misc-unsafe).*"))
        .hasSize(options);
  }

  @Test
  void installDirectory_withAColon_isReportedBeforeJavaStarts(@TempDir Path parent)
      throws Exception {
    Path script = unpacked(Files.createDirectory(parent.resolve("a:b")));

    assertThat(printed(withFakeJavaHome(program(script, "status")), 1))
        .contains(parent + "/a:b has a colon in its name")
        .contains("move the package there");
  }

  @ParameterizedTest
  @CsvSource({
    "BINDERY_JAVA_OPTS, -XX:+UseParallelGC",
    "BINDERY_JAVA_OPTS, -Xmx1g -XX:+UseZGC",
    "JAVA_TOOL_OPTIONS, -XX:+UseShenandoahGC -Xmx1g",
    "JDK_JAVA_OPTIONS, -XX:+UseSerialGC",
    "_JAVA_OPTIONS, -XX:+UseG1GC"
  })
  void collector_setByUser_replacesTheDefault(String variable, String options) throws Exception {
    String userOptions = variable.equals("BINDERY_JAVA_OPTS") ? options : "";
    for (String command : List.of("node", "status")) {
      assertThat(arguments(command, Map.of(variable, options)))
          .filteredOn(argument -> argument.matches("-XX:\\+Use.*GC"))
          .allSatisfy(argument -> assertThat(userOptions).contains(argument))
          .hasSize(userOptions.isEmpty() ? 0 : 1);
    }
  }

  @Test
  void collector_unrelatedGcOption_keepsTheDefault() throws Exception {
    assertThat(arguments("node", Map.of("BINDERY_JAVA_OPTS", "-XX:-UseGCOverheadLimit")))
        .contains("-XX:+UseG1GC", "-XX:-UseGCOverheadLimit");
  }

  @Test
  void memorySizes_setByUser_followTheDefaults() throws Exception {
    String options = "-Xmx2g -XX:MaxDirectMemorySize=1g";

    List<String> arguments = arguments("node", Map.of("BINDERY_JAVA_OPTS", options));

    // The JVM uses the last value of each option.
    assertThat(arguments).containsSubsequence("-Xmx512m", "-Xmx2g");
    assertThat(arguments)
        .containsSubsequence("-XX:MaxDirectMemorySize=512m", "-XX:MaxDirectMemorySize=1g");
  }

  @ParameterizedTest
  @CsvSource({"-XX:MaxRAMPercentage=50", "-Xms1g"})
  void heap_conflictingUserOption_dropsTheDefaults(String option) throws Exception {
    for (String command : List.of("node", "status")) {
      assertThat(arguments(command, Map.of("BINDERY_JAVA_OPTS", option)))
          .contains(option)
          .noneMatch(argument -> argument.startsWith("-Xmx") || argument.equals("-Xms64m"));
    }
  }

  /** Lays out a freshly unpacked package and returns its launcher. */
  private static Path unpacked(Path home) throws IOException {
    Path script = Files.createDirectories(home.resolve("bin")).resolve("bindery");
    Files.copy(SCRIPT, script);
    assertThat(script.toFile().setExecutable(true)).isTrue();
    Files.createDirectories(home.resolve("lib"));
    Files.createFile(home.resolve("lib").resolve("bindery-cli-1.jar"));
    Files.createFile(home.resolve("lib").resolve("classes.txt"));
    return script;
  }

  private static String printed(ProcessBuilder builder, int exitCode) throws Exception {
    Process process = builder.redirectErrorStream(true).start();
    process.getOutputStream().close();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(output).isEqualTo(exitCode);
    return output;
  }

  private ProcessBuilder program(Path script, String... arguments) {
    ProcessBuilder builder = new ProcessBuilder("sh", script.toString());
    builder.command().addAll(List.of(arguments));
    builder
        .environment()
        .keySet()
        .removeIf(name -> name.matches(".*JAVA.*|BINDERY_.*|.*CLICOLOR.*"));
    return builder;
  }

  private static Path unpackedWithHelpFiles(Path home) throws IOException {
    Path script = unpacked(home);
    // or the launcher keeps writing in the background
    Files.delete(home.resolve("lib").resolve("classes.txt"));
    Path texts = home.resolve("lib").resolve("texts");
    Files.createDirectories(texts.resolve("query").resolve("relay"));
    Files.writeString(texts.resolve("help"), "all of it\n");
    Files.writeString(texts.resolve("version"), "bindery 1\n");
    Files.writeString(texts.resolve("usage"), "no command\n");
    Files.writeString(texts.resolve("query").resolve("usage"), "no query\n");
    Files.writeString(texts.resolve("query").resolve("relay").resolve("help"), "a query\n");
    return script;
  }

  @Test
  void help_pregenerated_isPrintedWithoutJava(@TempDir Path home) throws Exception {
    Path script = unpackedWithHelpFiles(home);
    Files.delete(javaHome.resolve("bin").resolve("java"));

    assertThat(printed(withFakeJavaHome(program(script, "--help")), 0)).isEqualTo("all of it\n");
    assertThat(printed(withFakeJavaHome(program(script, "-V")), 0)).isEqualTo("bindery 1\n");
    assertThat(printed(withFakeJavaHome(program(script, "query", "relay", "--help")), 0))
        .isEqualTo("a query\n");
    assertThat(printed(withFakeJavaHome(program(script)), 2)).isEqualTo("no command\n");
    assertThat(printed(withFakeJavaHome(program(script, "query")), 2)).isEqualTo("no query\n");
    assertThat(printed(withFakeJavaHome(program(script, "status")), 1)).contains("no Java found");
  }

  private ProcessBuilder withFakeJavaHome(ProcessBuilder builder) {
    builder.environment().put("JAVA_HOME", javaHome.toString());
    return builder;
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "query/relay --help",
        "query relay --help more",
        "--help --version",
        "query ../query/relay --help",
        "query relay",
        "query relay help",
        "help"
      })
  void arguments_notAPlainHelpRequest_goToJava(String commandLine, @TempDir Path home)
      throws Exception {
    Path script = unpackedWithHelpFiles(home);

    assertThat(printed(withFakeJavaHome(program(script, commandLine.split(" "))), 0).lines())
        .endsWith(commandLine.split(" "));
  }

  @ParameterizedTest
  @CsvSource({
    "BINDERY_QUERY_SERVER, n1",
    "CLICOLOR_FORCE, 1",
    "BINDERY_JAVA_OPTS, -Dpicocli.usage.width=120"
  })
  void help_affectedByEnvironment_comesFromJava(String variable, String value, @TempDir Path home)
      throws Exception {
    ProcessBuilder program =
        withFakeJavaHome(program(unpackedWithHelpFiles(home), "query", "relay", "--help"));
    program.environment().put(variable, value);

    assertThat(printed(program, 0).lines()).endsWith("query", "relay", "--help");
  }

  private void setJava(String version, String script) throws IOException {
    Files.writeString(javaHome.resolve("release"), "JAVA_VERSION=\"" + version + "\"\n");
    Files.writeString(javaHome.resolve("bin").resolve("java"), script);
  }

  // The fake {@code java} writes the archive, as the real one does, or prints its arguments.
  @Test
  void classArchive_createdByFirstCommand_isUsedByLaterOnes(@TempDir Path home) throws Exception {
    Path script = unpacked(home);
    setJava(
        "17.0.9",
        """
        #!/bin/sh
        for argument in "$@"; do
          case $argument in
            -Xshare:dump) dumps=yes ;;
            -XX:SharedArchiveFile=*) file=${argument#*=} ;;
          esac
        done
        if [ -n "$dumps" ]; then echo classes >"$file"; else printf '%s\\n' "$@"; fi
        """);
    Path archive = home.toRealPath().resolve("lib").resolve("classes-17.0.9.jsa");

    assertThat(arguments(script, "status", Map.of()))
        .noneMatch(argument -> argument.contains("SharedArchiveFile"));
    await().until(() -> Files.exists(archive));
    assertThat(arguments(script, "status", Map.of()))
        .contains("-XX:SharedArchiveFile=" + archive)
        // or Java 21 reports a mismatched archive on standard output
        .contains("-Xlog:cds=off");
    assertThat(arguments(script, "node", Map.of())).contains("-XX:SharedArchiveFile=" + archive);
  }

  @Test
  void classArchive_creationFails_isNotUsed(@TempDir Path home) throws Exception {
    Path script = unpacked(home);
    setJava("17.0.9", "#!/bin/sh\nprintf '%s\\n' \"$@\"\n[ \"$1\" != -Xshare:dump ]\n");
    Path archive = home.resolve("lib").resolve("classes-17.0.9.jsa");

    var unused = arguments(script, "status", Map.of());

    await().until(() -> Files.exists(archive));
    assertThat(archive).isEmptyFile();
    assertThat(arguments(script, "status", Map.of()))
        .noneMatch(argument -> argument.contains("SharedArchiveFile"));
  }
}

package bindery.pages;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Rewrites the Markdown documentation for the installed package, which has no source tree. It drops
 * the text between {@code <!-- sources -->} and {@code <!-- /sources -->}, and adjusts links to the
 * package's layout. It copies the screenshot and the OpenAPI file.
 */
final class MarkdownPackager {
  /** Pages that only concern the source code. */
  private static final Set<String> INTERNALS = Set.of("conformance.md", "design.md", "traps.md");

  private static final List<String> COPIED = List.of("docs/console.png", "docs/openapi.yaml");

  private static final Pattern SOURCES =
      Pattern.compile("<!-- sources -->\n.*?<!-- /sources -->\n\n?", Pattern.DOTALL);

  private static final Pattern DEPLOY = Pattern.compile("(]\\((?:\\.\\./)?)deploy/");
  private static final Pattern PROTO =
      Pattern.compile("(]\\((?:\\.\\./)?proto/)api/src/main/protobuf/");

  private MarkdownPackager() {}

  static void write(Path sourceRoot, Path outputDirectory) throws IOException {
    List<Path> pages = new ArrayList<>(List.of(Path.of("README.md"), Path.of("CHANGELOG.md")));
    try (Stream<Path> docs = Files.list(sourceRoot.resolve("docs"))) {
      docs.map(Path::getFileName)
          .filter(name -> name.toString().endsWith(".md") && !INTERNALS.contains(name.toString()))
          .map(Path.of("docs")::resolve)
          .forEach(pages::add);
    }
    Files.createDirectories(outputDirectory.resolve("docs"));
    for (Path page : pages) {
      Files.writeString(
          outputDirectory.resolve(page), rewrite(Files.readString(sourceRoot.resolve(page))));
    }
    for (String file : COPIED) {
      Files.copy(
          sourceRoot.resolve(file),
          outputDirectory.resolve(file),
          StandardCopyOption.REPLACE_EXISTING);
    }
  }

  private static String rewrite(String page) {
    String kept = SOURCES.matcher(page).replaceAll("");
    return PROTO.matcher(DEPLOY.matcher(kept).replaceAll("$1")).replaceAll("$1");
  }
}

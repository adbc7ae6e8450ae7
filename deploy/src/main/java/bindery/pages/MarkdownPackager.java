package bindery.pages;

import bindery.base.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Rewrites the Markdown documentation for the installed package, which has no source tree. It drops
 * the text between {@code <!-- sources -->} and {@code <!-- /sources -->}, and adjusts links to the
 * package's layout. It copies the screenshots and the OpenAPI file.
 */
final class MarkdownPackager {
  /** The directory of the pages that only concern the source code. */
  private static final Path INTERNALS = Path.of("docs", "internals");

  private static final List<String> COPIED =
      List.of("docs/console.png", "docs/console-failover.png", "docs/api/openapi.yaml");

  private static final Pattern SOURCES =
      Pattern.compile("<!-- sources -->\n.*?<!-- /sources -->\n\n?", Pattern.DOTALL);

  private static final Pattern DEPLOY = Pattern.compile("(]\\((?:\\.\\./)*)deploy/");
  private static final Pattern PROTO =
      Pattern.compile("(]\\((?:\\.\\./)*proto/)api/src/main/protobuf/");

  private MarkdownPackager() {}

  static void write(Path sourceRoot, Path outputDirectory) throws IOException {
    List<Path> pages = new ArrayList<>(List.of(Path.of("README.md"), Path.of("CHANGELOG.md")));
    try (Stream<Path> docs = Files.walk(sourceRoot.resolve("docs"))) {
      docs.map(sourceRoot::relativize)
          .filter(page -> page.toString().endsWith(".md") && !page.startsWith(INTERNALS))
          .forEach(pages::add);
    }
    DurableFiles.delete(outputDirectory); // or the package would keep pages that were renamed
    for (Path page : pages) {
      Path output = outputDirectory.resolve(page);
      Files.createDirectories(output.getParent());
      Files.writeString(output, rewrite(Files.readString(sourceRoot.resolve(page))));
    }
    for (String file : COPIED) {
      Files.copy(sourceRoot.resolve(file), outputDirectory.resolve(file));
    }
  }

  private static String rewrite(String page) {
    String kept = SOURCES.matcher(page).replaceAll("");
    return PROTO.matcher(DEPLOY.matcher(kept).replaceAll("$1")).replaceAll("$1");
  }
}

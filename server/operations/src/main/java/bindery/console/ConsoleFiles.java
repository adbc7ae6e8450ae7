package bindery.console;

import bindery.http.PageResponse;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Serves the console's static files from the class path, including uPlot from its WebJar. */
public final class ConsoleFiles {
  // Admits no directory, so a request cannot reach other resources.
  private static final Pattern FILE = Pattern.compile("/([a-z-]+\\.(html|css|js|svg))");

  private static final Map<String, String> TYPES =
      Map.of(
          "html", "text/html", "css", "text/css", "js", "text/javascript", "svg", "image/svg+xml");
  private static final Map<String, String> UPLOT_FILES =
      Map.of("uplot.js", "uPlot.esm.js", "uplot.css", "uPlot.min.css");
  private static final String UPLOT_POM = "/META-INF/maven/org.webjars.npm/uplot/pom.properties";

  private ConsoleFiles() {}

  /** Returns the file at a request path, or {@link PageResponse#NOT_FOUND}. */
  public static PageResponse get(String path) throws IOException {
    Matcher file = FILE.matcher(path.equals("/") ? "/index.html" : path);
    if (!file.matches()) {
      return PageResponse.NOT_FOUND;
    }
    String uplotFile = UPLOT_FILES.get(file.group(1));
    String type = TYPES.get(file.group(2)) + "; charset=utf-8";
    return read(uplotFile == null ? file.group(1) : uplotDirectory() + uplotFile)
        .map(text -> new PageResponse(PageResponse.OK, type, text))
        .orElse(PageResponse.NOT_FOUND);
  }

  private static String uplotDirectory() throws IOException {
    Properties pom = new Properties();
    pom.load(
        new StringReader(
            read(UPLOT_POM)
                .orElseThrow(() -> new IOException("the installed package has no uPlot jar"))));
    return "/META-INF/resources/webjars/uplot/" + pom.getProperty("version") + "/dist/";
  }

  private static Optional<String> read(String resource) throws IOException {
    try (InputStream in = ConsoleFiles.class.getResourceAsStream(resource)) {
      return in == null
          ? Optional.empty()
          : Optional.of(new String(in.readAllBytes(), StandardCharsets.UTF_8));
    }
  }
}

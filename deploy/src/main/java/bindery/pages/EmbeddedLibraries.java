package bindery.pages;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/**
 * Adds the libraries that are copied into other jars to the bill of materials and the third-party
 * notices. Maven does not know them, but a vulnerability scanner must: Ratis serves the Raft port
 * with its own Netty, gRPC and BoringSSL.
 */
public final class EmbeddedLibraries {
  private static final String SBOM = "SBOM.cdx.json";
  private static final String NOTICES = "THIRD-PARTY.txt";
  private static final Pattern POM_PROPERTIES =
      Pattern.compile("META-INF/maven/[^/]+/[^/]+/pom\\.properties");
  // An entry of META-INF/DEPENDENCIES, which Apache's jars have.
  private static final Pattern DEPENDENCY =
      Pattern.compile(" ([\\w.-]+):([\\w.-]+):\\w+:(\\S+)\\R\\s+License: (.+?)\\s+\\(");
  // Ratis lists it with the copied libraries, but uses the package's own jar.
  private static final String NOT_COPIED = "slf4j-api";

  /** A library inside a jar. The licence is empty if the jar does not state it. */
  private record Library(String group, String name, String version, String licence) {
    String coordinates() {
      return group + ":" + name + ":" + version;
    }

    String purl() {
      return "pkg:maven/" + group + "/" + name + "@" + version;
    }
  }

  private EmbeddedLibraries() {}

  /**
   * Extends both files, which the license plugin has just written.
   *
   * @param arguments the directory of the files; the package's jars must be on the class path
   */
  public static void main(String[] arguments) throws IOException {
    Path directory = Path.of(arguments[0]);
    Map<String, File> jars = new HashMap<>();
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
      jars.put(new File(entry).getName(), new File(entry));
    }
    ObjectMapper json = new ObjectMapper();
    JsonNode sbom = json.readTree(directory.resolve(SBOM).toFile());
    ArrayNode components = sbom.withArray("components");
    List<String> notices = new ArrayList<>(List.of("", "Libraries inside the jars above."));
    for (JsonNode owner : components.deepCopy()) {
      if (owner.path("group").asText().equals("bindery")) {
        continue;
      }
      String name = owner.path("name").asText();
      String fileName = name + "-" + owner.path("version").asText() + ".jar";
      File jar = jars.get(fileName);
      if (jar == null) {
        throw new IOException(fileName + " is in " + SBOM + ", but not on the class path");
      }
      for (Library library : findIn(jar, name)) {
        describe(library, owner, components.addObject());
        String licence = library.licence().isEmpty() ? "see the jar" : library.licence();
        notices.add("     (%s) (%s in %s)".formatted(licence, library.coordinates(), fileName));
      }
    }
    json.writerWithDefaultPrettyPrinter().writeValue(directory.resolve(SBOM).toFile(), sbom);
    Files.write(directory.resolve(NOTICES), notices, StandardOpenOption.APPEND);
  }

  private static Collection<Library> findIn(File jar, String ownName) throws IOException {
    Map<String, Library> found = new TreeMap<>();
    try (ZipFile zip = new ZipFile(jar)) {
      for (ZipEntry entry : Collections.list(zip.entries())) {
        if (POM_PROPERTIES.matcher(entry.getName()).matches()) {
          Properties pom = new Properties();
          try (InputStream in = zip.getInputStream(entry)) {
            pom.load(in);
          }
          Library library =
              new Library(
                  pom.getProperty("groupId", ""),
                  pom.getProperty("artifactId", ""),
                  pom.getProperty("version", ""),
                  "");
          if (!library.name().equals(ownName)) {
            found.put(library.coordinates(), library);
          }
        }
      }
      // Libraries that are not built with Maven, such as gRPC, have no pom.properties. In a jar
      // without copies, this file lists ordinary dependencies.
      ZipEntry dependencies = zip.getEntry("META-INF/DEPENDENCIES");
      if (!found.isEmpty() && dependencies != null) {
        try (InputStream in = zip.getInputStream(dependencies)) {
          Matcher line = DEPENDENCY.matcher(new String(in.readAllBytes(), UTF_8));
          while (line.find()) {
            Library library =
                new Library(line.group(1), line.group(2), line.group(3), line.group(4));
            if (!library.name().equals(NOT_COPIED)) {
              found.put(library.coordinates(), library);
            }
          }
        }
      }
    }
    return found.values();
  }

  // The components are not nested, because some scanners read only the top level.
  private static void describe(Library library, JsonNode owner, ObjectNode component) {
    String ownerRef = owner.path("bom-ref").asText();
    component
        .put("type", "library")
        .put("bom-ref", ownerRef + "#" + library.coordinates())
        .put("group", library.group())
        .put("name", library.name())
        .put("version", library.version())
        .put("purl", library.purl());
    if (!library.licence().isEmpty()) {
      component
          .putArray("licenses")
          .addObject()
          .putObject("license")
          .put("name", library.licence());
    }
    component
        .putArray("properties")
        .addObject()
        .put("name", "bindery:embedded-in")
        .put("value", ownerRef);
  }
}

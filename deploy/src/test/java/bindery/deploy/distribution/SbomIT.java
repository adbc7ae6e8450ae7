package bindery.deploy.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import bindery.deploy.testbed.PackagedProgram;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ratis.thirdparty.io.grpc.internal.GrpcUtil;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that the software bill of materials and the third-party notices match the libraries in the
 * package.
 */
final class SbomIT {
  private static final String SBOM = "SBOM.cdx.json";
  private static final String NOTICES = "THIRD-PARTY.txt";

  /** Returns the components inside a jar, or those that are jars if the prefix is empty. */
  private static Map<String, JsonNode> components(PackagedProgram program, String ownerPrefix)
      throws IOException {
    JsonNode sbom = new ObjectMapper().readTree(program.home().resolve(SBOM).toFile());
    assertThat(sbom.get("bomFormat").asText()).isEqualTo("CycloneDX");
    assertThat(sbom.get("components").findValuesAsText("bom-ref")).doesNotHaveDuplicates();
    Map<String, JsonNode> components = new TreeMap<>();
    for (JsonNode component : sbom.get("components")) {
      String owner = component.at("/properties/0/value").asText();
      if (ownerPrefix.isEmpty() ? owner.isEmpty() : owner.startsWith(ownerPrefix)) {
        String name = component.get("name").asText() + "-" + component.get("version").asText();
        assertThat(components.put(name, component)).as("an earlier " + name).isNull();
      }
    }
    return components;
  }

  private static Set<String> jars(PackagedProgram program) throws IOException {
    try (Stream<Path> files = Files.list(program.lib())) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(name -> name.endsWith(".jar"))
          .map(name -> name.substring(0, name.length() - ".jar".length()))
          .collect(Collectors.toCollection(TreeSet::new));
    }
  }

  @Test
  void sbom_listsEachLibraryWithVersionAndLicence(@TempDir Path directory) throws Exception {
    PackagedProgram program = PackagedProgram.unpack(directory);
    Map<String, JsonNode> components = components(program, "");
    Set<String> unpacked =
        components.keySet().stream()
            .filter(name -> name.startsWith("rocksdbjni-"))
            .collect(Collectors.toCollection(TreeSet::new));
    assertThat(unpacked).hasSize(1); // the package has this jar's contents, not the jar

    Set<String> expected = jars(program);
    assertThat(expected).hasSizeGreaterThan(50);
    expected.addAll(unpacked);
    assertThat(components.keySet()).containsExactlyElementsOf(expected);

    String notices = Files.readString(program.home().resolve(NOTICES));
    components.forEach(
        (name, component) -> {
          assertThat(licence(component)).as(name).isNotBlank();
          String coordinates =
              component.get("group").asText()
                  + ":"
                  + component.get("name").asText()
                  + ":"
                  + component.get("version").asText();
          assertThat(component.get("purl").asText())
              .isEqualTo(
                  "pkg:maven/"
                      + component.get("group").asText()
                      + "/"
                      + component.get("name").asText()
                      + "@"
                      + component.get("version").asText());
          if (!component.get("group").asText().equals("bindery")) {
            assertThat(notices).contains("(" + coordinates + " ");
          }
        });
  }

  @Test
  void sbom_listsLibrariesInsideRatisWithTheirVersions(@TempDir Path directory) throws Exception {
    PackagedProgram program = PackagedProgram.unpack(directory);
    Map<String, JsonNode> embedded =
        components(program, "pkg:maven/org.apache.ratis/ratis-thirdparty-misc@");
    // Ask the copy of gRPC itself, because the build reads only the jar's metadata.
    String grpc = GrpcUtil.getGrpcBuildVersion().getImplementationVersion();

    assertThat(embedded.keySet())
        .contains("grpc-netty-" + grpc)
        .anyMatch(name -> name.matches("netty-codec-http2-4\\..*"))
        .anyMatch(name -> name.matches("netty-tcnative-boringssl-static-2\\..*"))
        .noneMatch(name -> name.startsWith("slf4j"));
    assertThat(Files.readString(program.home().resolve(NOTICES)))
        .contains("(io.grpc:grpc-netty:" + grpc + " in ratis-thirdparty-misc-");
  }

  private static String licence(JsonNode component) {
    JsonNode first = component.get("licenses").get(0);
    JsonNode license = first.path("license");
    return first.path("expression").asText()
        + license.path("id").asText()
        + license.path("name").asText();
  }

  // The package for relays is in the same directory.
  private static boolean isServerPackage(Path file) {
    return file.getFileName().toString().matches("bindery_.*\\.deb");
  }

  @Test
  @Tag("main-path")
  void debianPackage_containsSbomAndNotices() throws Exception {
    Path debDirectory = Path.of(System.getProperty("bindery.debs"));
    Path deb;
    try (Stream<Path> files = Files.list(debDirectory)) {
      deb = files.filter(SbomIT::isServerPackage).findFirst().orElse(debDirectory);
    }
    boolean isDebian = Files.exists(Path.of("/usr/bin/dpkg-deb"));
    assertThat(!deb.equals(debDirectory))
        .as("the Debian package, if dpkg-deb is installed")
        .isEqualTo(isDebian);
    if (!isDebian) {
      return;
    }
    Process process = new ProcessBuilder("dpkg-deb", "--contents", deb.toString()).start();
    String contents = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).isZero();
    assertThat(contents)
        .contains("./usr/share/doc/bindery/" + SBOM + "\n")
        .contains("./usr/share/doc/bindery/" + NOTICES + "\n");
  }
}

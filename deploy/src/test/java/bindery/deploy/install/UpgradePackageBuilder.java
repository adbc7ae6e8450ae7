package bindery.deploy.install;

import bindery.deploy.testbed.process.SystemCommands;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Builds a Debian package with the next version number from the current one, for upgrade tests. A
 * comment is appended to the launcher and the configuration files, so that dpkg sees them as
 * changed.
 */
final class UpgradePackageBuilder {
  static final String VERSION = "999.0.0";
  static final String MARK = "# of " + VERSION;

  private UpgradePackageBuilder() {}

  /**
   * Builds the package.
   *
   * @param deb the current package
   * @param directory a new directory
   */
  static Path build(Path deb, Path directory) throws IOException {
    Path root = directory.resolve("root");
    SystemCommands.run(List.of("dpkg-deb", "--raw-extract", deb.toString(), root.toString()));
    Path control = root.resolve("DEBIAN/control");
    Files.writeString(
        control,
        Files.readString(control).replaceFirst("(?m)^Version: .*$", "Version: " + VERSION));
    append(root.resolve("usr/lib/bindery/bin/bindery"));
    append(root.resolve("etc/bindery/bindery.yaml"));
    append(root.resolve("etc/default/bindery"));
    Path built = directory.resolve("bindery_" + VERSION + ".deb");
    SystemCommands.run(
        List.of(
            "dpkg-deb",
            "--root-owner-group",
            "-Znone",
            "--build",
            root.toString(),
            built.toString()));
    return built;
  }

  private static void append(Path file) throws IOException {
    Files.writeString(file, Files.readString(file) + MARK + "\n");
  }
}

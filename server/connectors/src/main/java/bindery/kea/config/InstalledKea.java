package bindery.kea.config;

import bindery.base.FileStamp;
import java.util.Map;
import java.util.Optional;

/** Finds the version of the Kea on this host, which decides its defaults. Not thread-safe. */
final class InstalledKea {
  private static final int OUTPUT_BYTES_MAX = 64;

  private final String path;
  private FileStamp stamp = FileStamp.MISSING;
  private String version = "";

  InstalledKea(Map<String, String> environment) {
    // An ordinary user's PATH lacks the sbin directories.
    path = environment.getOrDefault("PATH", "") + ":/usr/local/sbin:/usr/sbin";
  }

  /** Returns the output of {@code kea-dhcp6 -v}, or "". Runs it again after an upgrade. */
  String version() throws InterruptedException {
    Optional<LocalProgram> program = LocalProgram.find("kea-dhcp6", path);
    FileStamp current = program.map(kea -> FileStamp.of(kea.file().toPath())).orElse(stamp);
    if (program.isPresent() && (version.isEmpty() || !current.equals(stamp))) {
      stamp = current;
      version = program.get().run(OUTPUT_BYTES_MAX, "-v");
    }
    return version;
  }
}

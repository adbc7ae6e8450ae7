package bindery.deploy.testbed.kea;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * The Kea of one Debian suite, whichever version that suite has. {@code deploy/prepare.sh} unpacks
 * it with its libraries into a directory that becomes the root of its process.
 */
public enum KeaVersion {
  /** Kea 2.2, which predates the names {@code relay-info} and {@code remote-id}. */
  BOOKWORM,

  /** Kea 2.6. */
  TRIXIE,

  /** Debian unstable, which has Kea 3.0 or later. */
  SID,
  /** This machine's own Kea, whose files a test sees at Debian's paths. */
  INSTALLED;

  /**
   * The PostgreSQL hook library. Kea needs it since 2.7; earlier versions have the backend built
   * in.
   */
  private static final String DATABASE_HOOK = "libdhcp_pgsql.so";

  private static final Path ROOTS =
      Path.of(System.getenv().getOrDefault("KEA_ROOTS", "/var/cache/bindery/kea"));

  /** Returns the Kea of the named suite, such as {@code sid}. */
  public static KeaVersion of(String suite) {
    return valueOf(suite.toUpperCase(Locale.ROOT));
  }

  /**
   * Returns the suite whose Kea is installed on this machine, whose {@code kea-admin} package
   * provides the database schema.
   */
  public static KeaVersion installedSuite() throws IOException {
    for (KeaVersion version : List.of(BOOKWORM, TRIXIE, SID)) {
      if (Files.isSameFile(version.root(), Path.of("/"))) {
        return version;
      }
    }
    throw new IOException("the installed Kea is not from Debian bookworm, trixie or sid");
  }

  /** Returns the chroot directory. */
  public Path root() throws IOException {
    Path root = this == INSTALLED ? Path.of("/") : ROOTS.resolve(toString());
    if (!Files.isExecutable(root.resolve("usr/sbin/kea-dhcp6"))) {
      throw new IOException(
          "no Kea in " + root + " (expected: run deploy/verify or deploy/kea once)");
    }
    return root;
  }

  /** Returns the hooks directory, as seen inside the chroot. */
  public Path hooksDirectory() throws IOException {
    Path root = root();
    try (Stream<Path> architectures = Files.list(root.resolve("usr/lib"))) {
      return architectures
          .map(architecture -> architecture.resolve("kea/hooks"))
          .filter(Files::isDirectory)
          .findFirst()
          .map(hooks -> Path.of("/").resolve(root.relativize(hooks)))
          .orElseThrow(
              () -> new IOException("no Kea hook libraries in " + root + "/usr/lib/*/kea"));
    }
  }

  /**
   * Returns the script that creates the lease tables, from the {@code kea-admin} package.
   *
   * @param driver pgsql or mysql
   */
  public Path schemaScript(String driver) throws IOException {
    Path script = root().resolve("usr/share/kea/scripts/" + driver + "/dhcpdb_create." + driver);
    if (!Files.exists(script)) {
      throw new IOException(
          "no " + script + " (expected: the package kea-admin of Debian " + this + ")");
    }
    return script;
  }

  /** Returns true if this version needs a hook library for a database. */
  public boolean hasDatabaseHook() throws IOException {
    return Files.exists(
        root().resolve(hooksDirectory().toString().substring(1)).resolve(DATABASE_HOOK));
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}

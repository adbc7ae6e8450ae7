package bindery.cli.feed;

import bindery.dhcpd.DhcpdLeaseFileReader;
import java.io.File;
import java.io.IOException;
import java.nio.file.Path;

/** Says whether a lease file is the one that its server writes, by the files around it. */
enum LeaseFileOrigin {
  SERVER,
  /** Any other file, such as a dump. It may be incomplete, outdated, or from another server. */
  COPY;

  /**
   * Judges a file of Kea, which stores its server ID in the directory of its lease file.
   *
   * @param defaultFile the file that Kea on this host writes unless its configuration names one
   */
  static LeaseFileOrigin ofKea(Path given, Path defaultFile) throws IOException {
    File file = given.toFile().getCanonicalFile();
    File usual = new File(file.getParentFile(), defaultFile.toFile().getName());
    boolean isInKeasDirectory =
        usual.equals(defaultFile.toFile().getCanonicalFile())
            || new File(file.getParentFile(), "kea-dhcp6-serverid").exists();
    // A file beside kea-leases6.csv is a backup or a dump.
    return isInKeasDirectory && (file.equals(usual) || !usual.exists()) ? SERVER : COPY;
  }

  /** Judges a file of dhcpd, which keeps the previous version of its lease file as FILE~. */
  static LeaseFileOrigin ofDhcpd(Path file) throws IOException {
    if (!new File(file.toFile().getCanonicalPath() + "~").exists()) {
      return COPY;
    }
    // Without a lease, it can be dhcpd's DHCPv4 file, which has the same header.
    try (DhcpdLeaseFileReader leases = DhcpdLeaseFileReader.open(file)) {
      return leases.next() == null ? COPY : SERVER;
    }
  }
}

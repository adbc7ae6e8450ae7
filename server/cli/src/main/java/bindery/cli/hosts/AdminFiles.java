package bindery.cli.hosts;

import bindery.tls.TlsFiles;
import java.nio.file.Path;

/**
 * Names the files of the operator and of the backups after their cluster. One host often
 * administers several clusters, and the archive of a lab must not replace those of production.
 */
record AdminFiles(String cluster) {
  // Leaves room for the role in a certificate's name.
  private static final int PREFIX_LENGTH_MAX = 55;

  /** Returns the default name of a role's certificate. */
  String certificateName(String role) {
    return cluster.substring(0, Math.min(cluster.length(), PREFIX_LENGTH_MAX)) + "-" + role;
  }

  Path file(String suffix) {
    return Path.of("/etc/bindery", cluster + suffix);
  }

  TlsFiles tlsFiles(String certificate) {
    TlsFiles usual = Program.defaultTlsFiles(certificate);
    return new TlsFiles(
        Program.TLS_DIRECTORY.resolve(cluster + "-ca.crt"), usual.certificate(), usual.key());
  }
}

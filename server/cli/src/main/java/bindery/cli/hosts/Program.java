package bindery.cli.hosts;

import bindery.cli.cert.CertificateKeeper;
import bindery.tls.TlsFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** Describes a node, a feeder, the operator's commands or the backup service on one host. */
interface Program {
  Path TLS_DIRECTORY = Path.of("/etc/bindery/tls");

  /** The first lines of each configuration file. */
  String HEADER =
      """
      # Written by bindery hosts. The next archive replaces this file, so make your changes in the
      # cluster's description.
      """;

  /** Returns the name of the host, and of its archives. */
  String host();

  CertificateKeeper.Request certificate();

  /** Returns where the program reads its certificate. */
  TlsFiles tlsFiles();

  /** Returns the text of each configuration file, by its absolute path. */
  Map<Path, String> configuration();

  /** Returns what the operator must do after unpacking the program's first archive. */
  List<String> firstSteps(boolean isNewCluster);

  /**
   * Returns what the operator must do after unpacking a changed configuration.
   *
   * @param previous the files of the previous archive; empty if the operator has written them
   */
  List<String> changeSteps(Map<Path, String> previous) throws IOException;

  static TlsFiles defaultTlsFiles(String certificate) {
    return new TlsFiles(
        TLS_DIRECTORY.resolve("ca.crt"),
        TLS_DIRECTORY.resolve(certificate + ".crt"),
        TLS_DIRECTORY.resolve(certificate + ".key"));
  }
}

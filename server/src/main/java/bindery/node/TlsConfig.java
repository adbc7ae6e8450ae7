package bindery.node;

import bindery.tls.Holder;
import bindery.tls.LiveTls;
import bindery.tls.PeerNames;
import bindery.tls.Role;
import bindery.tls.TlsFiles;
import bindery.tls.UnnamedException;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reads and validates the {@code tls} section of a node's configuration. */
final class TlsConfig {
  private static final String SECTION = "tls.";

  private TlsConfig() {}

  /** Whether any of the section is given, so that TLS is wanted. */
  static boolean isWanted(ConfigReader values) {
    return TlsSettings.ALL.stream().anyMatch(values::isGiven);
  }

  /** Tells of half a section; what cannot be read has been told of. */
  static void check(ConfigReader values, Problems problems) {
    if (TlsSettings.ALL.stream()
        .noneMatch(setting -> values.isGiven(setting) && values.find(setting) == null)) {
      List<String> found = new ArrayList<>();
      var unused = read(values, found);
      found.forEach(problems::add);
    }
  }

  /** The files, if there are to be any. */
  static Optional<TlsFiles> files(ConfigReader values) {
    return Optional.ofNullable(read(values, new ArrayList<>()));
  }

  private static @Nullable TlsFiles read(ConfigReader values, List<String> problems) {
    TlsFiles files =
        TlsFiles.of(
            values.find(TlsSettings.CA),
            values.find(TlsSettings.CERT),
            values.find(TlsSettings.KEY),
            name -> SECTION + name,
            problems);
    Optional<Path> crl = Optional.ofNullable(values.find(TlsSettings.CRL));
    if (files == null && crl.isPresent() && problems.isEmpty()) {
      problems.add(
          TlsSettings.CRL.key()
              + ": without tls.ca, tls.cert and tls.key (expected them too: there is no TLS to"
              + " refuse anybody by)");
    }
    return files == null ? null : files.withCrl(crl);
  }

  /** Everything that is wrong with the files of that node, a sentence each. */
  static List<String> problems(TlsFiles files, String cluster, String node) {
    List<String> problems = files.problems(name -> SECTION + name);
    if (problems.isEmpty()) {
      try {
        var unused = LiveTls.open(files, named(cluster, node));
      } catch (IOException e) {
        problems.add(SECTION + TlsFiles.CERT + ": " + e.getMessage());
      }
    }
    return problems;
  }

  /** What the certificate of a node must name. */
  static PeerNames named(String cluster, String node) {
    return (certificate, end) -> {
      Holder holder = holder(certificate, cluster);
      if (holder.role() != Role.NODE || !holder.name().equals(node)) {
        throw new CertificateException(
            "it names "
                + holder
                + " (expected node "
                + node
                + ": bindery cert node "
                + node
                + " makes one)");
      }
    };
  }

  static Holder holder(X509Certificate certificate, String cluster) throws CertificateException {
    try {
      return Holder.of(certificate, cluster);
    } catch (UnnamedException e) {
      throw new CertificateException(e.getMessage(), e);
    }
  }
}

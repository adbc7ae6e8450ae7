package bindery.node.config;

import java.nio.file.Path;

/** Declares the options of the {@code tls} section, in sample file order. */
final class TlsSettings {
  static final SettingGroup GROUP = new SettingGroup();

  static final Setting<Path> CA =
      GROUP.withoutDefault(
          "tls.ca",
          SettingType.FILE,
          "/etc/bindery/tls/ca.crt",
          "CA certificates of the cluster (PEM), from bindery cert ca. Together with cert "
              + "and key, enables mutual TLS. Changed TLS files are reloaded.");

  static final Setting<Path> CERT =
      GROUP.withoutDefault(
          "tls.cert",
          SettingType.FILE,
          "/etc/bindery/tls/n1.crt",
          "Certificate of this node (PEM), issued for its node name by bindery cert node.");

  static final Setting<Path> KEY =
      GROUP.withoutDefault(
          "tls.key",
          SettingType.FILE,
          "/etc/bindery/tls/n1.key",
          "Private key of the certificate (PEM, PKCS #8, unencrypted). Must not be readable by"
              + " other users.");

  static final Setting<Path> CRL =
      GROUP.withoutDefault(
          "tls.crl",
          SettingType.FILE,
          "/etc/bindery/tls/ca.crl",
          "Certificate revocation lists (PEM), from bindery cert ca or revoke. If unset, "
              + "revocation is not checked.");

  private TlsSettings() {}
}

package bindery.node.config;

import java.nio.file.Path;
import java.util.List;

/** Declares the options of the {@code tls} section, in sample file order. */
final class TlsSettings {
  static final Setting<Path> CA =
      Setting.withoutDefault(
          "tls.ca",
          SettingType.FILE,
          "/etc/bindery/tls/ca.crt",
          "The authority of this cluster (PEM), or several one after the other while one takes the"
              + " other's place. With ca, cert and key, api, raft and leasequery.tls-listen speak"
              + " TLS, and take only who has a certificate of it; bindery cert makes all of them."
              + " All files of this section are read again when they change.");

  static final Setting<Path> CERT =
      Setting.withoutDefault(
          "tls.cert",
          SettingType.FILE,
          "/etc/bindery/tls/n1.crt",
          "This node's certificate (PEM), which must name it (bindery cert node).");

  static final Setting<Path> KEY =
      Setting.withoutDefault(
          "tls.key",
          SettingType.FILE,
          "/etc/bindery/tls/n1.key",
          "The certificate's key (PEM, PKCS #8, without a password), which no other user may"
              + " read.");

  static final Setting<Path> CRL =
      Setting.withoutDefault(
          "tls.crl",
          SettingType.FILE,
          "/etc/bindery/tls/ca.crl",
          "The list of certificates that the authority has revoked (X.509 CRL, PEM); of several"
              + " authorities one list after the other. bindery cert ca and bindery cert revoke"
              + " write it. Whoever is on it is refused, also on a connection that is open. Without"
              + " one nobody is revoked.");

  static final List<Setting<?>> ALL = List.of(CA, CERT, KEY, CRL);

  private TlsSettings() {}
}

package bindery.node.config;

import java.nio.file.Path;

/** Declares the options of the {@code tls} section, in sample file order. */
public final class TlsSettings {
  static final SettingGroup GROUP = new SettingGroup();

  public static final Setting<Path> CA =
      GROUP.withoutDefault(
          "tls.ca",
          SettingType.FILE,
          "/etc/bindery/tls/ca.crt",
          "CA certificate of the cluster (PEM); may contain several during a CA rotation. With ca,"
              + " cert and key set, api, raft and leasequery.tls-listen use TLS and require a"
              + " client certificate from this CA. bindery cert creates the files. All files in"
              + " this section are reloaded when they change.");

  public static final Setting<Path> CERT =
      GROUP.withoutDefault(
          "tls.cert",
          SettingType.FILE,
          "/etc/bindery/tls/n1.crt",
          "Certificate of this node (PEM), issued for its node name by bindery cert node.");

  public static final Setting<Path> KEY =
      GROUP.withoutDefault(
          "tls.key",
          SettingType.FILE,
          "/etc/bindery/tls/n1.key",
          "Private key of the certificate (PEM, PKCS #8, unencrypted). Must not be readable by"
              + " other users.");

  public static final Setting<Path> CRL =
      GROUP.withoutDefault(
          "tls.crl",
          SettingType.FILE,
          "/etc/bindery/tls/ca.crl",
          "Certificate revocation list (X.509 CRL, PEM), written by bindery cert ca and bindery"
              + " cert revoke. For several CAs, concatenate their CRLs. Revoked certificates are"
              + " refused, even on open connections. If unset, the file of tls.ca with the"
              + " extension .crl is used if it fits.");

  private TlsSettings() {}
}

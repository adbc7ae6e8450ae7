package bindery.tls;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/**
 * Supplies the current certificate and key to TLS handshakes, as an X.509 key manager. It ignores
 * the peer's list of CAs, because a rejected certificate gives a clearer error than a missing one.
 *
 * <p>A handshake keeps its certificate across a reload: the alias identifies the version, and the
 * previous version is retained. Thread-safe.
 */
final class ReloadingKeySelector extends X509ExtendedKeyManager {
  private record Versions(int version, KeyPairFiles.Loaded current, KeyPairFiles.Loaded previous) {}

  private final ReloadingTls tls;
  private volatile Versions versions;

  ReloadingKeySelector(ReloadingTls tls, TlsMaterial material) {
    this.tls = tls;
    versions = new Versions(0, material.keyPair(), material.keyPair());
  }

  /** Switches new handshakes to this certificate. Calls must not overlap. */
  void use(TlsMaterial next) {
    Versions last = versions;
    versions = new Versions(last.version() + 1, next.keyPair(), last.current());
  }

  private @Nullable String alias(String... keyTypes) {
    tls.reloadIfDue();
    Versions snapshot = versions;
    String algorithm = snapshot.current().key().getAlgorithm();
    boolean isRequestedType =
        Arrays.stream(keyTypes)
            .anyMatch(type -> type.equals(algorithm) || type.startsWith(algorithm + "_"));
    return isRequestedType ? String.valueOf(snapshot.version()) : null;
  }

  private KeyPairFiles.Loaded keyPairFor(String alias) {
    Versions snapshot = versions;
    return alias.equals(String.valueOf(snapshot.version()))
        ? snapshot.current()
        : snapshot.previous();
  }

  @Override
  public @Nullable String chooseEngineClientAlias(
      String[] keyTypes, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
    return alias(keyTypes);
  }

  @Override
  public @Nullable String chooseEngineServerAlias(
      String keyType, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
    return alias(keyType);
  }

  @Override
  public @Nullable String chooseClientAlias(
      String[] keyTypes, Principal @Nullable [] issuers, @Nullable Socket socket) {
    return alias(keyTypes);
  }

  @Override
  public @Nullable String chooseServerAlias(
      String keyType, Principal @Nullable [] issuers, @Nullable Socket socket) {
    return alias(keyType);
  }

  @Override
  public String @Nullable [] getClientAliases(String keyType, Principal @Nullable [] issuers) {
    return getServerAliases(keyType, issuers);
  }

  @Override
  public String @Nullable [] getServerAliases(String keyType, Principal @Nullable [] issuers) {
    String alias = alias(keyType);
    return alias == null ? null : new String[] {alias};
  }

  @Override
  public X509Certificate[] getCertificateChain(String alias) {
    return keyPairFor(alias).chain().toArray(new X509Certificate[0]);
  }

  @Override
  public PrivateKey getPrivateKey(String alias) {
    return keyPairFor(alias).key();
  }
}

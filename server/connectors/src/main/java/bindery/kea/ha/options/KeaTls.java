package bindery.kea.ha.options;

import bindery.tls.KeyPairFiles;
import bindery.tls.PemFile;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.util.Optional;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/** Builds the server and client TLS contexts for connections with Kea from PEM files. */
public final class KeaTls {
  private KeaTls() {}

  /**
   * Builds the context for the feeder's listener.
   *
   * @param clientCa the CA that must have signed client certificates; empty to require none
   * @throws IOException if a file is unreadable or invalid; the message names it
   */
  public static SslContext server(KeyPairFiles identity, Optional<Path> clientCa)
      throws IOException {
    KeyPairFiles.Loaded loaded = identity.read();
    SslContextBuilder builder = SslContextBuilder.forServer(loaded.key(), loaded.chain());
    if (clientCa.isPresent()) {
      builder
          .trustManager(PemFile.read(clientCa.get()).certificates())
          .clientAuth(ClientAuth.REQUIRE);
    }
    return builder.build();
  }

  /**
   * Builds the context for requests to Kea.
   *
   * @param ca the CA that must have signed Kea's certificate; empty for the JDK's trust store
   * @param identity the client certificate, if any
   */
  public static SSLContext client(Optional<Path> ca, Optional<KeyPairFiles> identity)
      throws IOException {
    try {
      @Nullable TrustManager[] trust = null;
      if (ca.isPresent()) {
        KeyStore store = emptyStore();
        int count = 0;
        for (Certificate certificate : PemFile.read(ca.get()).certificates()) {
          store.setCertificateEntry("authority-" + count++, certificate);
        }
        TrustManagerFactory factory =
            TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(store);
        trust = factory.getTrustManagers();
      }
      @Nullable KeyManager[] keys = null;
      if (identity.isPresent()) {
        KeyPairFiles.Loaded loaded = identity.get().read();
        KeyStore store = emptyStore();
        store.setKeyEntry(
            "own", loaded.key(), new char[0], loaded.chain().toArray(new Certificate[0]));
        KeyManagerFactory factory =
            KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        factory.init(store, new char[0]);
        keys = factory.getKeyManagers();
      }
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(keys, trust, null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IOException("cannot set up TLS with Kea: " + e.getMessage(), e);
    }
  }

  private static KeyStore emptyStore() throws GeneralSecurityException, IOException {
    KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
    store.load(null, null);
    return store;
  }
}

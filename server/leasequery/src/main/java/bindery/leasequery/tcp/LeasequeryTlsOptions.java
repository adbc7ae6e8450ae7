package bindery.leasequery.tcp;

import bindery.tls.CertificateAuthenticator;
import java.net.InetSocketAddress;

/** Holds the listen address and the client authenticator for leasequery over implicit TLS. */
public record LeasequeryTlsOptions(
    InetSocketAddress listen, CertificateAuthenticator authenticator) {}

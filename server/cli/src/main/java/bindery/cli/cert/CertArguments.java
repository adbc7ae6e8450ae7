package bindery.cli.cert;

import bindery.base.PlainName;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** Holds {@code --dir} for the {@code cert} commands, and checks names and validity periods. */
final class CertArguments {
  static final int DAYS_DEFAULT = 365;
  static final int CA_DAYS_DEFAULT = 3_650;

  // Backdate certificates so that a node with a slow clock accepts them.
  static final Duration BACKDATE = Duration.ofHours(1);
  private static final int DAYS_MAX = 36_500;

  @Option(
      names = "--dir",
      paramLabel = "DIR",
      defaultValue = CertificateKeeper.DIRECTORY_DEFAULT,
      description =
          "Directory with the CA key and the issued certificates. It gives full access to the"
              + " cluster, so keep it off the nodes. Default: ${DEFAULT-VALUE}.")
  private Path dir = Path.of(CertificateKeeper.DIRECTORY_DEFAULT);

  CaDirectory caDirectory() {
    return new CaDirectory(dir);
  }

  static Instant notBefore() {
    return Instant.now().minus(BACKDATE);
  }

  static Instant notAfter(int days, CommandLine command) {
    if (days < 1 || days > DAYS_MAX) {
      throw new ParameterException(command, "--days " + days + " (expected 1.." + DAYS_MAX + ")");
    }
    return Instant.now().plus(Duration.ofDays(days));
  }

  /** Returns the {@code --days} of a certificate, unless the CA's expiry has shortened it. */
  static long daysOf(X509Certificate certificate) {
    return Duration.between(
            certificate.getNotBefore().toInstant(), certificate.getNotAfter().toInstant())
        .toDays(); // rounds the backdating away
  }

  static String checkName(String label, String text, CommandLine command) {
    if (!PlainName.matches(text)) {
      throw new ParameterException(
          command, label + " \"" + text + "\" (expected " + PlainName.WORDS + ", such as n1)");
    }
    return text;
  }

  /** Rejects a base name for certificate files that is invalid or reserved for the CA. */
  static String checkFileName(String text, CommandLine command) {
    if (CaDirectory.isReserved(text)) {
      throw new ParameterException(
          command,
          "\""
              + text
              + "\" cannot be used as a certificate name (expected a name that is not \"ca\" and"
              + " does not start with a dot)");
    }
    return checkName("name", text, command);
  }
}

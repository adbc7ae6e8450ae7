package bindery.cli.cert;

import java.time.Instant;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Holds the {@code --days} option, which sets a certificate's validity period. */
final class ValidityArguments {
  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--days",
      paramLabel = "DAYS",
      defaultValue = "" + CertArguments.DAYS_DEFAULT,
      description = "Validity of the certificate in days. Default: ${DEFAULT-VALUE}.")
  private int days = CertArguments.DAYS_DEFAULT;

  int days() {
    return days;
  }

  Instant notAfter() {
    return CertArguments.notAfter(days, spec.commandLine());
  }
}

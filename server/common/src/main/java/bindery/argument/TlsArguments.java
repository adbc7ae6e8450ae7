package bindery.argument;

import bindery.command.InvalidOptionsException;
import bindery.tls.CertificateNameVerifier;
import bindery.tls.ReloadingTls;
import bindery.tls.TlsFiles;
import bindery.tls.ValidityPolicy;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Holds the {@code --ca}, {@code --cert} and {@code --key} options for mutual TLS with a node. */
public final class TlsArguments {
  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--ca",
      paramLabel = "FILE",
      description =
          "CA certificate (PEM) for verifying the nodes. Required for TLS, together with --cert and"
              + " --key.")
  private @Nullable Path ca;

  @Option(
      names = "--cert",
      paramLabel = "FILE",
      description = "Client certificate (PEM), from bindery cert client.")
  private @Nullable Path certificate;

  @Option(
      names = "--key",
      paramLabel = "FILE",
      description =
          "Private key for --cert (PEM, unencrypted PKCS #8). Must not be readable by other users.")
  private @Nullable Path key;

  private ValidityPolicy validity = ValidityPolicy.REJECT;
  private @Nullable ReloadingTls
      loaded; // shared by all connections, so that each event is logged once

  /** Lets a service start although its certificate is expired or not yet valid. */
  public void allowInvalidDates() {
    validity = ValidityPolicy.WARN;
  }

  /** Loads the TLS files, if given, or throws a {@link ParameterException} with all problems. */
  public Optional<ReloadingTls> load() {
    if (loaded != null) {
      return Optional.of(loaded);
    }
    List<String> problems = new ArrayList<>();
    TlsFiles files = TlsFiles.of(ca, certificate, key, TlsArguments::flagName, problems);
    if (files != null) {
      problems.addAll(files.problems(TlsArguments::flagName, validity));
    }
    if (problems.isEmpty() && files != null) {
      try {
        loaded = ReloadingTls.open(files, CertificateNameVerifier.ANY, validity);
        loaded.logValidityChange();
        return Optional.of(loaded);
      } catch (IOException e) {
        problems.add(String.valueOf(e.getMessage())); // a file changed after the check
      }
    }
    if (problems.isEmpty()) {
      return Optional.empty();
    }
    throw new InvalidOptionsException(spec.commandLine(), problems);
  }

  /** Loads the TLS files that another option requires, or throws {@link ParameterException}. */
  public ReloadingTls loadRequired(String requiredBy) {
    return load()
        .orElseThrow(
            () ->
                new ParameterException(
                    spec.commandLine(), requiredBy + " requires --ca, --cert and --key"));
  }

  private static String flagName(String option) {
    return "--" + option;
  }
}

package bindery.cli.hosts;

import static java.nio.charset.StandardCharsets.UTF_8;

import bindery.cli.cert.CertificateKeeper;
import bindery.command.CommandException;
import bindery.command.ExitCode;
import bindery.tls.CertificatePrincipal;
import bindery.tls.CertificateSubject;
import bindery.tls.Role;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/** Finds the valid certificates that no program of a description uses, and reports them. */
record CertificateReview(
    ClusterDescription description, CertificateKeeper certificates, ArchiveDirectory archives) {

  private List<CertificatePrincipal> unused() throws IOException {
    return certificates.validPrincipals().stream()
        .filter(principal -> !description.certificates().containsKey(principal.name()))
        .toList();
  }

  /** Throws if an archive is another cluster's, because this run would replace or delete it. */
  void checkCluster() throws CommandException, IOException {
    String prefix = "bindery:" + description.cluster() + "/";
    for (String host : archives.hosts()) {
      List<String> uris = subjects(host).stream().flatMap(each -> each.uris().stream()).toList();
      if (!uris.isEmpty() && uris.stream().noneMatch(uri -> uri.startsWith(prefix))) {
        throw new CommandException(
            ExitCode.ERROR,
            "%s: belongs to another cluster (expected %s); give each cluster's description its own directory"
                .formatted(archives.renewal(host), description.cluster()));
      }
    }
  }

  /**
   * Throws if an archive has a certificate that the CA does not know. Replacing the CA leaves out
   * the revoked names, and the new CRL does not list them.
   */
  void checkReplacedCa() throws CommandException, IOException {
    for (String host : archives.hosts()) {
      for (CertificateSubject subject : subjects(host)) {
        String name = subject.commonName();
        if (description.certificates().containsKey(name) && !certificates.hasIssued(name)) {
          throw new CommandException(
              ExitCode.ERROR,
              "%s has the certificate %s, which this CA has not issued, so the previous CA may have revoked it. Remove it from the description, or create it with bindery cert"
                  .formatted(archives.renewal(host), name));
        }
      }
    }
  }

  /**
   * Throws if a program of an existing installation seems to have a certificate under another name.
   * It would keep using that one, which would never be renewed.
   */
  void checkAdoption() throws CommandException, IOException {
    List<CertificatePrincipal> unused = unused();
    List<String> problems = new ArrayList<>();
    for (Program program : description.programs()) {
      CertificatePrincipal wanted = program.certificate().principal();
      List<String> candidates =
          unused.stream()
              .filter(other -> other.role() == wanted.role())
              .filter(other -> other.sources().containsAll(wanted.sources()))
              .map(CertificatePrincipal::name)
              .toList();
      if (!certificates.contains(wanted.name()) && !candidates.isEmpty()) {
        problems.add(
            "the CA has no certificate %s for the %s on %s, but it has %s. If the host uses that, %s. Otherwise create %s with bindery cert"
                .formatted(
                    wanted.name(),
                    wanted.role().text(),
                    program.host(),
                    String.join(" and ", candidates),
                    adoptionRemedy(program, candidates.get(0)),
                    wanted.name()));
      }
    }
    if (!problems.isEmpty()) {
      throw new CommandException(ExitCode.ERROR, problems);
    }
  }

  private static String adoptionRemedy(Program program, String name) {
    if (program instanceof FeederProgram feeder) {
      return "write %s: { hosts: { %s: { certificate: %s } } } under sources"
          .formatted(feeder.source(), feeder.host(), name);
    }
    if (program instanceof NodeProgram) {
      return "give the node that name";
    }
    return program instanceof OperatorProgram
        ? "write operator: " + name + " under admin"
        : "write backup: { certificate: " + name + " } under admin";
  }

  /**
   * Returns a warning for each certificate that has left the description and is still valid. For a
   * host that has left, the warning repeats until its certificates are revoked or have expired. Its
   * archives are then deleted. Also warns about other unused certificates that expire soon.
   *
   * <p>It reads the previous archives, so call it before they are replaced.
   *
   * @param log receives a line for each change
   */
  List<String> review(Consumer<String> log) throws IOException {
    List<String> warnings = new ArrayList<>();
    List<CertificatePrincipal> unused = unused();
    Set<CertificatePrincipal> reported = new HashSet<>();
    Set<String> described = description.hosts().keySet();
    for (String host : archives.hosts()) {
      List<String> names = subjects(host).stream().map(CertificateSubject::commonName).toList();
      List<CertificatePrincipal> valid =
          unused.stream().filter(principal -> names.contains(principal.name())).toList();
      reported.addAll(valid);
      if (described.contains(host)) {
        valid.forEach(principal -> warnings.add(describeUnused(host, principal)));
      } else if (valid.isEmpty()) {
        archives.delete(host);
        log.accept("deleted the archives of %s, which has left the description".formatted(host));
      } else {
        warnings.add(describeDeparture(host, valid));
      }
    }
    for (CertificatePrincipal principal : unused) {
      String name = principal.name();
      if (!reported.contains(principal) && CertificateKeeper.isDue(certificates.expiry(name))) {
        warnings.add(
            "the certificate for %s expires on %s, and is in no archive. If it is in use, run bindery cert renew %s, and copy it to its host"
                .formatted(principal, certificates.expiry(name), name));
      }
    }
    return warnings;
  }

  private static String describeUnused(String host, CertificatePrincipal principal) {
    return "the certificate for %s has left the description, but still has access. Follow the steps for %s%s. Then run bindery cert revoke %s, and repeat this command"
        .formatted(
            principal,
            host,
            principal.role() == Role.NODE ? ", and run bindery member remove " + host : "",
            principal.name());
  }

  private static String describeDeparture(String host, List<CertificatePrincipal> principals) {
    List<String> steps = new ArrayList<>();
    if (principals.stream().anyMatch(principal -> principal.role() == Role.NODE)) {
      steps.add("Remove the member: bindery member remove " + host);
    }
    steps.add("Stop its services");
    if (principals.stream().anyMatch(principal -> principal.role() == Role.FEEDER)) {
      steps.add("Run bindery source remove-feeder, or source remove if the source is gone too");
    }
    return "%s has left the description, but still has access. %s. Then run bindery cert revoke %s, and repeat this command"
        .formatted(
            host,
            String.join(". ", steps),
            String.join(" ", principals.stream().map(CertificatePrincipal::name).toList()));
  }

  private List<CertificateSubject> subjects(String host) throws IOException {
    List<CertificateSubject> subjects = new ArrayList<>();
    for (String text : HostArchive.read(archives.renewal(host)).values()) {
      if (text.contains("-----BEGIN CERTIFICATE-----")) {
        try {
          X509Certificate certificate =
              (X509Certificate)
                  CertificateFactory.getInstance("X.509")
                      .generateCertificate(new ByteArrayInputStream(text.getBytes(UTF_8)));
          subjects.add(CertificateSubject.of(certificate));
        } catch (CertificateException e) {
          throw new IOException(archives.renewal(host) + ": damaged certificate; move it away", e);
        }
      }
    }
    return subjects;
  }
}

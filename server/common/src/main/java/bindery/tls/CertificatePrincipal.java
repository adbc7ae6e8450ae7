package bindery.tls;

import bindery.base.PlainName;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Holds the role, name and permitted sources that a certificate grants in one cluster.
 *
 * <p>They are URIs among the subject alternative names: one {@code bindery:CLUSTER/ROLE/NAME}, and
 * for a feeder one {@code bindery:CLUSTER/source/SOURCE} for each source. A certificate may name
 * several clusters. The URIs have no host part, because cluster names need not be host names (RFC
 * 5280 4.2.1.6).
 *
 * @param name the name of the node, feeder or person
 * @param sources empty for all roles except feeder
 */
public record CertificatePrincipal(Role role, String name, Set<String> sources) {
  private static final Pattern NAME =
      Pattern.compile("bindery:(%1$s)/(%1$s)/(%1$s)".formatted(PlainName.REGEX));
  private static final String SOURCE = "source";
  private static final int SAN_URI = 6;

  public CertificatePrincipal {
    sources = Set.copyOf(sources);
  }

  /** Returns the URIs that encode this principal in a certificate. */
  public List<String> uris(String cluster) {
    List<String> uris = new ArrayList<>();
    uris.add(uri(cluster, role.text(), name));
    new TreeSet<>(sources).forEach(source -> uris.add(uri(cluster, SOURCE, source)));
    return uris;
  }

  private static String uri(String cluster, String kind, String name) {
    return "bindery:" + cluster + "/" + kind + "/" + name;
  }

  /**
   * Reads the principal from a certificate, ignoring the URIs of other clusters.
   *
   * @throws NoPrincipalException if it names no principal in this cluster, or is contradictory
   */
  public static CertificatePrincipal of(X509Certificate certificate, String cluster)
      throws NoPrincipalException {
    List<String> uris = uris(certificate);
    Optional<Role> role = Optional.empty();
    String name = "";
    Set<String> sources = new LinkedHashSet<>();
    for (String uri : uris) {
      Matcher matcher = NAME.matcher(uri);
      if (!matcher.matches() || !matcher.group(1).equals(cluster)) {
        continue;
      }
      if (matcher.group(2).equals(SOURCE)) {
        sources.add(matcher.group(3));
        continue;
      }
      Optional<Role> found = Role.find(matcher.group(2));
      if (found.isEmpty() || role.isPresent()) {
        throw new NoPrincipalException(
            String.format(
                "%s has an unknown role or several roles: %s (expected one role in"
                    + " cluster %s: node, feeder, operator, viewer, relay or backup)",
                describe(certificate), String.join(", ", uris), cluster));
      }
      role = found;
      name = matcher.group(3);
    }
    if (role.isEmpty()) {
      throw new NoPrincipalException(
          describe(certificate)
              + " grants no role in cluster "
              + cluster
              + "; it contains "
              + (uris.isEmpty() ? "no bindery: URI" : String.join(", ", uris))
              + " (expected a subject alternative name such as "
              + uri(cluster, Role.OPERATOR.text(), "NAME")
              + ", as issued by bindery cert)");
    }
    if (role.get() == Role.FEEDER == sources.isEmpty()) {
      throw new NoPrincipalException(
          describe(certificate)
              + " has a role that does not match its sources: "
              + String.join(", ", uris)
              + " (expected at least one source for a feeder, and none for other roles)");
    }
    return new CertificatePrincipal(role.get(), name, sources);
  }

  static List<String> uris(X509Certificate certificate) {
    return alternativeNames(certificate, SAN_URI).stream()
        .filter(uri -> uri.startsWith("bindery:"))
        .toList();
  }

  /** Returns the subject alternative names of these types (RFC 5280 4.2.1.6). */
  static List<String> alternativeNames(X509Certificate certificate, Integer... types) {
    List<String> names = new ArrayList<>();
    try {
      Collection<List<?>> all = certificate.getSubjectAlternativeNames();
      if (all != null) {
        for (List<?> name : all) {
          if (List.of(types).contains(name.get(0)) && name.get(1) instanceof String text) {
            names.add(text);
          }
        }
      }
    } catch (CertificateParsingException e) {
      return List.of();
    }
    return names;
  }

  /** Describes a certificate by subject and serial number, for messages. */
  static String describe(X509Certificate certificate) {
    return "the certificate of "
        + certificate.getSubjectX500Principal().getName()
        + " (serial number "
        + certificate.getSerialNumber().toString(16)
        + ")";
  }

  public boolean mayFeedAs(String source) {
    return switch (role) {
      case NODE, OPERATOR -> true;
      case FEEDER -> sources.contains(source);
      case VIEWER, RELAY, BACKUP -> false;
    };
  }

  /** Returns text such as {@code feeder kea-1 of kea1, kea2}. */
  @Override
  public String toString() {
    return role.text()
        + " "
        + name
        + (sources.isEmpty() ? "" : " of " + String.join(", ", new TreeSet<>(sources)));
  }
}

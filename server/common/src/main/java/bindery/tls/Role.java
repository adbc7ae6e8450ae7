package bindery.tls;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** Enumerates the roles that a certificate can grant in a cluster. */
public enum Role {
  /** A cluster member. It can write the Raft log, so it has all permissions. */
  NODE,
  /** May feed the sources that its certificate names, and maintain their links. */
  FEEDER,
  /** Has all permissions. */
  OPERATOR,
  /** Has read-only access. */
  VIEWER,
  /** May send leasequeries over TLS, and nothing else. */
  RELAY,
  /** May save snapshots, and nothing else. */
  BACKUP;

  /** Returns whether this role may send leasequeries over TLS. */
  public boolean mayQuery() {
    return switch (this) {
      case NODE, OPERATOR, VIEWER, RELAY -> true;
      case FEEDER, BACKUP -> false;
    };
  }

  /** Returns the name used in certificates, options and messages. */
  public String text() {
    return name().toLowerCase(Locale.ROOT);
  }

  static Optional<Role> find(String text) {
    return Arrays.stream(values()).filter(role -> role.text().equals(text)).findFirst();
  }
}

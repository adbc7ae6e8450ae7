package bindery.kea.check;

import bindery.kea.config.KeaConfigState;
import bindery.kea.config.KeaPaths;
import bindery.kea.config.KeaRequirement;
import bindery.kea.config.KeaSettings;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import java.io.File;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Finds the lease file that Kea writes, and checks that the feeder gets all leases from it.
 *
 * <p>Kea takes its data directory from its own environment, which the feeder cannot read. Unless
 * Kea reports the file's path, the feeder assumes that it has the same environment as Kea.
 */
public final class LeaseFileChecks extends FeederChecks {
  private static final String DEFAULT_NAME = "kea-leases6.csv";

  private final File file;
  private final Map<String, String> environment;
  private final String initialToken;
  private @Nullable FirstPath first;

  /** The path in the first configuration that was checked, and the evidence for it. */
  private record FirstPath(File path, UpdateEvidence evidence) {}

  public LeaseFileChecks(Path file, Map<String, String> environment) {
    this.file = file.toFile();
    this.environment = environment;
    initialToken = activityToken();
  }

  /** Returns the file that Kea writes unless its configuration names one. */
  public static Path defaultFile(Map<String, String> environment) {
    return Path.of(
        new KeaPaths(MissingNode.getInstance(), environment).dataDirectory(), DEFAULT_NAME);
  }

  /** Returns the lease file of Kea's configuration; throws if it has none on this host. */
  public static Path locate(KeaConfigState state, Map<String, String> environment)
      throws IOException {
    KeaSettings settings =
        state
            .settings()
            .orElseThrow(
                () -> new IOException(state.error().orElse("Kea's configuration is unknown")));
    Optional<String> problem = backendProblem(settings);
    if (problem.isPresent()) {
      throw new IOException(problem.get());
    }
    File configured = likeliestFile(settings, environment);
    File directory = configured.getParentFile();
    if (directory == null || !directory.isDirectory()) {
      throw new IOException(
          "Kea writes " + configured + ", but the feeder cannot see that directory");
    }
    try {
      return configured.toPath();
    } catch (InvalidPathException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  // A Kea in a container reports a path at which this host has no file, or an outdated one.
  private static File likeliestFile(KeaSettings settings, Map<String, String> environment) {
    File configured = configuredFile(settings, environment);
    return settings
        .reportedLeaseFile()
        .map(File::new)
        .filter(
            reported -> reported.exists() && reported.lastModified() >= configured.lastModified())
        .orElse(configured);
  }

  private static File configuredFile(KeaSettings settings, Map<String, String> environment) {
    String name = settings.global().at("/lease-database/name").asText();
    String directory = new KeaPaths(settings.global(), environment).dataDirectory();
    return name.startsWith("/")
        ? new File(name)
        : new File(directory, name.isEmpty() ? DEFAULT_NAME : name);
  }

  private static Optional<String> backendProblem(KeaSettings settings) {
    JsonNode database = settings.global().path("lease-database");
    String type = database.path("type").asText("memfile");
    if (!type.equals("memfile")) {
      return Optional.of("Kea stores its leases in " + type);
    }
    return database.path("persist").asBoolean(true)
        ? Optional.empty()
        : Optional.of("Kea keeps its leases only in memory");
  }

  @Override
  void check(KeaSettings settings, Map<KeaRequirement, String> problems) {
    File configured =
        settings.reportedLeaseFile().map(File::new).orElse(configuredFile(settings, environment));
    Optional<String> problem = backendProblem(settings);
    if (problem.isPresent()) {
      problems.put(KeaRequirement.MEMFILE, problem.get());
      return;
    }
    settings.describePartner().ifPresent(text -> problems.put(KeaRequirement.HA_PARTNER, text));
    if (isOtherFile(configured, settings.isLoaded())) {
      problems.put(
          KeaRequirement.LEASE_FILE, "Kea writes " + configured + ", but the feeder reads " + file);
    }
  }

  private boolean isOtherFile(File configured, boolean isLoaded) {
    File keas = resolveLinks(configured);
    File own = resolveLinks(file);
    boolean writesOwn = isKnownToWriteOwnFile(keas, isLoaded);
    if (keas.equals(own)) {
      return false;
    }
    if (!configured.getName().equals(file.getName()) && !keas.getName().equals(own.getName())) {
      return true;
    }
    // A container sees the same file in another directory. On this host, Kea's path then has no
    // file, an outdated one, or that of another server.
    return keas.lastModified() > own.lastModified() && !writesOwn;
  }

  // After the path has changed, a write to the feeder's file proves nothing. Kea keeps writing its
  // old file until it loads the new path, and the feeder cannot always see when that happens.
  private boolean isKnownToWriteOwnFile(File keas, boolean isLoaded) {
    if (first == null) {
      first = new FirstPath(keas, new UpdateEvidence(keas.getPath(), initialToken, isLoaded));
    }
    return keas.equals(first.path())
        && first.evidence().update(keas.getPath(), activityToken(), isLoaded);
  }

  private static File resolveLinks(File path) {
    try {
      return path.getCanonicalFile();
    } catch (IOException e) {
      return path;
    }
  }

  @Override
  String activityToken() {
    return file.lastModified() + " " + file.length();
  }
}

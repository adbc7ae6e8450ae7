package bindery.cli.hosts;

import bindery.base.DurableFiles;
import bindery.cli.cert.CertificateKeeper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Writes the archives of each host, and finds the steps that a changed archive needs.
 *
 * <p>{@code HOST.tar} has all files of a host. {@code renewal/HOST.tar} has only its certificates,
 * so that a renewal cannot undo an edit on the host.
 */
record ArchiveDirectory(Path path) {
  static final String NAME = "bindery-hosts";

  private static final String SUFFIX = ".tar";

  /** An archive that must be unpacked on its host, and what to do then. */
  record Change(Path archive, String summary, List<String> steps) {}

  /**
   * What one run has found in the CA directory.
   *
   * @param writesConfiguration false while the operator maintains the hosts' configuration
   * @param newCertificates the names that had no certificate before this run
   */
  record Run(
      CertificateKeeper certificates,
      boolean writesConfiguration,
      boolean isNewCluster,
      Set<String> newCertificates) {}

  Path archive(String host) {
    return path.resolve(host + SUFFIX);
  }

  Path renewal(String host) {
    return path.resolve("renewal").resolve(host + SUFFIX);
  }

  /** Returns the sorted names of the hosts that have archives. */
  List<String> hosts() throws IOException {
    Path directory = path.resolve("renewal");
    if (!Files.isDirectory(directory)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(directory)) {
      return files
          .map(file -> file.getFileName().toString())
          .filter(name -> name.endsWith(SUFFIX))
          .map(name -> name.substring(0, name.length() - SUFFIX.length()))
          .sorted()
          .toList();
    }
  }

  boolean hasConfiguration() throws IOException {
    return hosts().stream().anyMatch(host -> Files.exists(archive(host)));
  }

  void delete(String host) throws IOException {
    DurableFiles.deleteDurably(archive(host));
    DurableFiles.deleteDurably(renewal(host));
  }

  /** Writes a host's archives, and returns the one to unpack, if any has changed. */
  Optional<Change> update(String host, List<Program> programs, Run run) throws IOException {
    HostArchive certificates = new HostArchive(run.certificates());
    HostArchive whole = new HostArchive(run.certificates());
    for (Program program : programs) {
      certificates.addCertificates(program);
      whole.addCertificates(program);
      whole.addConfiguration(program);
    }
    Map<Path, String> previous = HostArchive.read(archive(host));
    Map<Path, String> previousCertificates = HostArchive.read(renewal(host));
    boolean hasNewCertificates = !previousCertificates.equals(certificates.files());
    List<String> steps = new ArrayList<>();
    if (run.writesConfiguration()) {
      steps.addAll(findSteps(programs, previous, whole.files().keySet(), run));
      whole.write(archive(host));
    }
    certificates.write(renewal(host));

    if (!steps.isEmpty()) {
      if (hasNewCertificates && !previousCertificates.isEmpty()) {
        steps.add("The certificates have changed too. %s has only those.".formatted(renewal(host)));
      }
      String summary = previous.isEmpty() ? "new" : "changed configuration";
      return Optional.of(new Change(archive(host), summary, steps));
    }
    if (!hasNewCertificates) {
      return Optional.empty();
    }
    steps.add("No restart is needed.");
    if (!run.writesConfiguration()) {
      programs.stream()
          .filter(program -> isNew(program, run))
          .map(program -> program.certificate().principal())
          .forEach(
              principal ->
                  steps.add("To use the new %s, configure it by hand.".formatted(principal)));
    }
    return Optional.of(new Change(renewal(host), "only certificates", steps));
  }

  private static boolean isNew(Program program, Run run) {
    return run.newCertificates().contains(program.certificate().principal().name());
  }

  /** Returns no step if the configuration is unchanged. */
  private static List<String> findSteps(
      List<Program> programs, Map<Path, String> previous, Set<Path> paths, Run run)
      throws IOException {
    List<String> steps = new ArrayList<>();
    if (previous.isEmpty() && !programs.stream().allMatch(program -> isNew(program, run))) {
      steps.add(
          "It replaces the host's configuration. First compare that with its files, and add your own settings to the description.");
    }
    Set<Path> unused = new TreeSet<>(previous.keySet());
    unused.removeAll(paths);
    if (!unused.isEmpty()) {
      steps.add(
          "Stop any service that has left the host. Delete the files that are no longer used: "
              + String.join(" ", unused.stream().map(Path::toString).toList()));
    }
    for (Program program : programs) {
      Map<Path, String> configuration = program.configuration();
      if (isNew(program, run) && configuration.keySet().stream().noneMatch(previous::containsKey)) {
        steps.addAll(program.firstSteps(run.isNewCluster()));
      } else if (!unused.isEmpty() || !previous.entrySet().containsAll(configuration.entrySet())) {
        steps.addAll(program.changeSteps(previous));
      }
    }
    return steps;
  }
}

package bindery.cli.hosts;

import static java.nio.charset.StandardCharsets.UTF_8;

import bindery.base.DurableFiles;
import bindery.base.InputFiles;
import bindery.cli.cert.CertificateKeeper;
import bindery.tls.Role;
import bindery.tls.TlsFiles;
import com.google.common.hash.Hashing;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveInputStream;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;

/**
 * Builds a tar archive that root unpacks at the top of a host's file system. The same files give
 * the same bytes. It has no entry for a directory, because tar would change that directory's mode.
 */
final class HostArchive {
  private static final int BYTES_MAX = 64 << 20;
  private static final int TIME_OFFSETS = 1 << 20;

  /** Who may read a file. Root owns all. */
  private enum Access {
    PUBLIC(0644, "root"),
    SERVICES(0640, "bindery"),
    ROOT(0600, "root");

    private final int mode;
    private final String group;

    Access(int mode, String group) {
      this.mode = mode;
      this.group = group;
    }
  }

  private record Entry(String text, Access access, Instant time) {}

  private final CertificateKeeper certificates;
  private final SortedMap<Path, Entry> entries = new TreeMap<>();

  HostArchive(CertificateKeeper certificates) {
    this.certificates = certificates;
  }

  void addCertificates(Program program) throws IOException {
    TlsFiles files = program.tlsFiles();
    String name = program.certificate().principal().name();
    boolean isOperator = program.certificate().principal().role() == Role.OPERATOR;
    add(files.ca(), certificates.caCertificate(), Access.PUBLIC);
    add(files.certificate(), certificates.certificate(name), Access.PUBLIC);
    add(files.key(), certificates.key(name), isOperator ? Access.ROOT : Access.SERVICES);
    add(files.crlOrDefault(), certificates.crl(), Access.PUBLIC);
  }

  private void add(Path path, CertificateKeeper.Pem pem, Access access) {
    entries.put(path, new Entry(pem.text(), access, pem.issued()));
  }

  // Ansible and rsync find a changed file by its time and size. So the time depends on the
  // text: it is one of the seconds in the twelve days before the CA was created.
  void addConfiguration(Program program) throws IOException {
    Instant created = certificates.caCertificate().issued();
    for (Map.Entry<Path, String> file : program.configuration().entrySet()) {
      int hash = Hashing.crc32().hashString(file.getValue(), UTF_8).asInt();
      Instant time = created.minusSeconds(Math.floorMod(hash, TIME_OFFSETS));
      // A service's settings can have a password, such as that of a proxy.
      Access access =
          file.getKey().startsWith("/etc/default") || file.getKey().toString().endsWith(".env")
              ? Access.ROOT
              : Access.PUBLIC;
      entries.put(file.getKey(), new Entry(file.getValue(), access, time));
    }
  }

  /** Returns the text of each file by its absolute path. */
  Map<Path, String> files() {
    Map<Path, String> files = new TreeMap<>();
    entries.forEach((path, entry) -> files.put(path, entry.text()));
    return files;
  }

  /** Replaces the archive atomically, unless it is equal. Only its owner can read it. */
  void write(Path archive) throws IOException {
    byte[] bytes = toBytes();
    if (Files.exists(archive) && Arrays.equals(bytes, InputFiles.read(archive, BYTES_MAX))) {
      return;
    }
    Path directory = Objects.requireNonNull(archive.toAbsolutePath().getParent());
    DurableFiles.createDirectories(directory);
    Path temporary = Files.createTempFile(directory, ".", ".new");
    try {
      Files.write(temporary, bytes);
      DurableFiles.sync(temporary);
      DurableFiles.move(temporary, archive);
    } finally {
      Files.deleteIfExists(temporary);
    }
  }

  private byte[] toBytes() throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (TarArchiveOutputStream tar = new TarArchiveOutputStream(bytes, UTF_8.name())) {
      tar.setLongFileMode(TarArchiveOutputStream.LONGFILE_POSIX);
      for (Map.Entry<Path, Entry> file : entries.entrySet()) {
        byte[] content = file.getValue().text().getBytes(UTF_8);
        TarArchiveEntry header = new TarArchiveEntry(file.getKey().toString().substring(1));
        header.setSize(content.length);
        header.setMode(file.getValue().access().mode);
        header.setNames("root", file.getValue().access().group);
        header.setModTime(FileTime.from(file.getValue().time()));
        tar.putArchiveEntry(header);
        tar.write(content);
        tar.closeArchiveEntry();
      }
    }
    return bytes.toByteArray();
  }

  /** Returns the files of an archive as {@link #files} does; empty if there is no archive. */
  static Map<Path, String> read(Path archive) throws IOException {
    Map<Path, String> files = new TreeMap<>();
    if (!Files.exists(archive)) {
      return files;
    }
    try (TarArchiveInputStream tar =
        new TarArchiveInputStream(
            new ByteArrayInputStream(InputFiles.read(archive, BYTES_MAX)), UTF_8.name())) {
      for (TarArchiveEntry entry = tar.getNextEntry(); entry != null; entry = tar.getNextEntry()) {
        files.put(Path.of("/", entry.getName()), new String(tar.readNBytes(BYTES_MAX), UTF_8));
      }
    } catch (IOException e) {
      throw new IOException(
          "%s: %s (expected an archive from bindery hosts); move it away"
              .formatted(archive, InputFiles.describe(e)),
          e);
    }
    return files;
  }
}

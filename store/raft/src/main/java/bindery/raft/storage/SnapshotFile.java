package bindery.raft.storage;

import bindery.base.DurableFiles;
import bindery.base.Sha256;
import bindery.model.Bytes;
import bindery.model.Duid;
import bindery.store.BindingStore;
import bindery.store.StoreView;
import bindery.store.model.AppliedIndex;
import bindery.store.model.StoreException;
import bindery.store.rocks.StoreOptions;
import java.io.BufferedOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;

/**
 * Writes and unpacks backup files, which are zip archives of a store checkpoint. The archive's
 * comment is the SHA-256 of all bytes before it, which detects corruption, truncation and trailing
 * data.
 *
 * <pre>
 * File     := manifest entry, an entry for each checkpoint file, central directory, hash
 * hash     := 64 hexadecimal digits
 * manifest :=
 *   bindery-snapshot 1                format version
 *   cluster edge-north
 *   term 3
 *   index 1234                        the revision
 * </pre>
 *
 * <p>The cluster's DUID is in a zip extra field of the manifest entry. It is no line of the
 * manifest, because 2.0.0 refuses a further line but ignores an extra field.
 */
public final class SnapshotFile {
  private static final String MANIFEST = "manifest";
  private static final String FORMAT = "bindery-snapshot";
  private static final int VERSION = 1;
  private static final int FILES_MAX = 1_000_000;
  private static final int MANIFEST_BYTES_MAX = 4 << 10;
  private static final short DUID_FIELD_ID = 0x4442; // not assigned in the zip specification
  private static final int FIELD_HEADER_BYTES = 4; // the ID and the length
  private static final int BUFFER_BYTES = 1 << 20;

  private SnapshotFile() {}

  /**
   * Describes a snapshot.
   *
   * @param duid the cluster's DUID; empty if the cluster had none yet, or if a node of 2.0.0 or
   *     earlier wrote the file
   */
  public record Manifest(String cluster, Optional<Duid> duid, AppliedIndex applied) {}

  /** Identifies a cluster. A restore keeps the DUID, and a new cluster gets another one. */
  public record ClusterId(String name, Duid duid) {}

  /** Writes a checkpoint, which must not change meanwhile, and leaves {@code out} open. */
  public static void write(Path store, Manifest manifest, OutputStream out) throws IOException {
    Sha256TrailerOutput hashed = new Sha256TrailerOutput(out);
    // Buffered, because the deflater writes small pieces.
    OutputStream buffered = new BufferedOutputStream(hashed, BUFFER_BYTES);
    ZipOutputStream zip = new ZipOutputStream(buffered, StandardCharsets.UTF_8);
    zip.setLevel(Deflater.BEST_SPEED);
    zip.setComment("0".repeat(Sha256TrailerOutput.TRAILER_BYTES)); // placeholder for the hash
    ZipEntry first = new ZipEntry(MANIFEST);
    manifest.duid().ifPresent(duid -> first.setExtra(toExtraField(duid)));
    zip.putNextEntry(first);
    zip.write(text(manifest).getBytes(StandardCharsets.UTF_8));
    zip.closeEntry();
    for (Path file : listFiles(store)) {
      zip.putNextEntry(new ZipEntry(store.relativize(file).toString()));
      Files.copy(file, zip);
      zip.closeEntry();
    }
    zip.finish();
    buffered.flush();
    hashed.finish();
  }

  private static String text(Manifest manifest) {
    AppliedIndex applied = manifest.applied();
    return "%s %s\ncluster %s\nterm %s\nindex %s\n"
        .formatted(FORMAT, VERSION, manifest.cluster(), applied.term(), applied.index());
  }

  private static byte[] toExtraField(Duid duid) {
    byte[] octets = duid.octets().toArray();
    return ByteBuffer.allocate(FIELD_HEADER_BYTES + octets.length)
        .order(ByteOrder.LITTLE_ENDIAN)
        .putShort(DUID_FIELD_ID)
        .putShort((short) octets.length)
        .put(octets)
        .array();
  }

  private static Optional<Duid> findDuid(ZipEntry entry) {
    byte[] extra = Objects.requireNonNullElse(entry.getExtra(), new byte[0]);
    ByteBuffer header = ByteBuffer.wrap(extra).order(ByteOrder.LITTLE_ENDIAN);
    int size = extra.length - FIELD_HEADER_BYTES;
    return Duid.isValidSize(size) && header.getShort() == DUID_FIELD_ID && header.getShort() == size
        ? Optional.of(new Duid(Bytes.of(extra, FIELD_HEADER_BYTES, size)))
        : Optional.empty();
  }

  private static List<Path> listFiles(Path store) throws IOException {
    try (Stream<Path> all = Files.walk(store)) {
      return all.filter(Files::isRegularFile).sorted().toList();
    }
  }

  /**
   * Verifies a snapshot's hash and then unpacks it into {@code target}, which must be empty or
   * missing. On any failure, it deletes what it has unpacked.
   */
  public static Manifest unpack(Path file, Path target) throws IOException {
    Path directory = target.toAbsolutePath().normalize(); // entries must stay inside it
    SnapshotRestore.checkEmpty(directory);
    try {
      DurableFiles.createDirectories(directory);
      Manifest manifest = unpackInto(file, directory);
      DurableFiles.syncDirectories(directory);
      return manifest;
    } catch (IOException | RuntimeException e) {
      DurableFiles.delete(directory);
      throw e;
    }
  }

  private static Manifest unpackInto(Path file, Path target) throws IOException {
    if (!hasValidHash(file)) {
      throw damaged(file, "the SHA-256 checksum in its last 64 bytes does not match its content");
    }
    Manifest manifest = null;
    int files = 0;
    try (ZipInputStream zip =
        new ZipInputStream(Files.newInputStream(file), StandardCharsets.UTF_8)) {
      for (ZipEntry entry; (entry = zip.getNextEntry()) != null; ) {
        if (manifest == null) {
          manifest = readManifest(file, entry, zip);
          continue;
        }
        Path to = target.resolve(entry.getName()).normalize();
        if (++files > FILES_MAX) {
          throw damaged(file, "it contains more than " + FILES_MAX + " files");
        }
        if (!to.startsWith(target) || Files.exists(to)) {
          throw damaged(file, "it contains the unexpected entry " + entry.getName());
        }
        DurableFiles.createDirectories(Objects.requireNonNull(to.getParent()));
        try (OutputStream out = Files.newOutputStream(to)) {
          zip.transferTo(out);
        }
        DurableFiles.sync(to);
      }
    } catch (ZipException | EOFException | IllegalArgumentException e) {
      throw damaged(file, String.valueOf(e.getMessage()));
    }
    if (manifest == null) {
      throw damaged(file, "it has no manifest");
    }
    return manifest;
  }

  /** Returns true if the file is complete, and unchanged since a node wrote it. */
  public static boolean hasValidHash(Path file) throws IOException {
    MessageDigest digest = Sha256.newDigest();
    try (FileChannel channel = FileChannel.open(file)) {
      long hashedBytes = channel.size() - Sha256TrailerOutput.TRAILER_BYTES;
      ByteBuffer trailer = ByteBuffer.allocate(Sha256TrailerOutput.TRAILER_BYTES);
      while (hashedBytes >= 0
          && trailer.hasRemaining()
          && channel.read(trailer, hashedBytes + trailer.position()) > 0) {}
      String expected = new String(trailer.array(), StandardCharsets.US_ASCII);
      if (!expected.chars().allMatch(HexFormat::isHexDigit)) {
        return false; // without reading a large file of another kind
      }
      ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
      long position = 0;
      while (position < hashedBytes) {
        buffer.clear().limit((int) Math.min(BUFFER_BYTES, hashedBytes - position));
        int read = channel.read(buffer, position);
        if (read < 0) {
          break;
        }
        digest.update(buffer.flip());
        position += read;
      }
      return expected.equals(Sha256TrailerOutput.hex(digest));
    }
  }

  /**
   * Returns the cluster that wrote a snapshot. If the manifest has no DUID, this unpacks the whole
   * file temporarily, and reads the DUID from its store.
   *
   * @param scratch where to unpack; must be empty or missing
   * @throws IOException if the file or its store is unreadable, or has no DUID
   */
  public static ClusterId readCluster(Path file, Path scratch) throws IOException {
    Manifest manifest = readManifest(file);
    Optional<Duid> duid =
        manifest.duid().isPresent() ? manifest.duid() : readStoredDuid(file, scratch);
    return new ClusterId(
        manifest.cluster(),
        duid.orElseThrow(() -> new IOException(file + " was saved before its node had any data")));
  }

  private static Optional<Duid> readStoredDuid(Path file, Path scratch) throws IOException {
    var unused = unpack(file, scratch);
    try (BindingStore store = BindingStore.open(scratch, StoreOptions.DEFAULT);
        StoreView view = store.view()) {
      return view.clusterDuid();
    } catch (StoreException e) {
      throw new IOException("cannot read the store in " + file + ": " + e.getMessage(), e);
    } finally {
      DurableFiles.delete(scratch);
    }
  }

  private static Manifest readManifest(Path file) throws IOException {
    try (ZipInputStream zip =
        new ZipInputStream(Files.newInputStream(file), StandardCharsets.UTF_8)) {
      ZipEntry first = zip.getNextEntry();
      if (first == null) {
        throw damaged(file, "it has no manifest");
      }
      return readManifest(file, first, zip);
    } catch (ZipException | EOFException | IllegalArgumentException e) {
      throw damaged(file, String.valueOf(e.getMessage()));
    }
  }

  private static Manifest readManifest(Path file, ZipEntry entry, InputStream zip)
      throws IOException {
    byte[] bytes = zip.readNBytes(MANIFEST_BYTES_MAX);
    List<String> lines = new String(bytes, StandardCharsets.UTF_8).lines().toList();
    if (!entry.getName().equals(MANIFEST)
        || lines.size() != 4
        || !lines.get(0).equals(FORMAT + " " + VERSION)) {
      throw damaged(
          file,
          "its first entry is "
              + entry.getName()
              + (lines.isEmpty() ? "" : ", which begins with \"" + lines.get(0) + "\"")
              + " (expected "
              + MANIFEST
              + " with "
              + FORMAT
              + " "
              + VERSION
              + ")");
    }
    try {
      return new Manifest(
          value(lines.get(1), "cluster"),
          findDuid(entry),
          new AppliedIndex(
              Long.parseLong(value(lines.get(2), "term")),
              Long.parseLong(value(lines.get(3), "index"))));
    } catch (IllegalArgumentException e) {
      throw damaged(file, "its manifest is invalid: " + e.getMessage());
    }
  }

  private static String value(String line, String key) {
    if (!line.startsWith(key + " ")) {
      throw new IllegalArgumentException("unexpected line \"" + line + "\" (expected " + key + ")");
    }
    return line.substring(key.length() + 1);
  }

  private static IOException damaged(Path file, String problem) {
    return new IOException(
        file + " is damaged or is not a snapshot: " + problem + "; use another snapshot");
  }
}

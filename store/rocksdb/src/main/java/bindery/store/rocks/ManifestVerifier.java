package bindery.store.rocks;

import bindery.base.DirectReader;
import bindery.store.model.StoreDamagedException;
import bindery.store.model.StoreException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.zip.CRC32C;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Verifies RocksDB's MANIFEST, which lists the table files, and the file CURRENT, which names the
 * MANIFEST. RocksDB reads both only when it opens a database, and never with direct I/O.
 *
 * <pre>
 * MANIFEST := block...                             32 KiB each, except the last
 * block    := record... padding(0..6)
 * record   := checksum(4) length(2) type(1) data   little-endian; masked CRC32C of type and data
 * </pre>
 *
 * <p>Methods block, and throw {@link StoreDamagedException} if a file is damaged.
 */
final class ManifestVerifier {
  private static final int BLOCK_BYTES = 32 << 10;
  private static final int LENGTH_OFFSET = 4;
  private static final int TYPE_OFFSET = 6;
  private static final int HEADER_BYTES = 7;
  private static final int MASK_ROTATION = 15;
  private static final int MASK_DELTA = 0xa282ead8;

  /** A MANIFEST and the length of its complete records. RocksDB may be appending another. */
  private record Manifest(Path file, long bytes) {}

  private ManifestVerifier() {}

  static void verifyOpen(RocksDbHandle database) {
    Manifest manifest = liveManifest(database);
    try {
      verifyRecords(manifest);
      // RocksDB updates CURRENT before it reports a new MANIFEST, so the names may differ.
      Path named = readCurrent(database.directory());
      if (Files.notExists(named)) {
        throw damaged("missing", named + ", which the file CURRENT names");
      }
    } catch (StoreDamagedException e) {
      if (liveManifest(database).file().equals(manifest.file())) { // otherwise it is obsolete
        throw e;
      }
    }
  }

  /** Verifies the database of a new checkpoint, whose MANIFEST ends with a complete record. */
  static void verifyCheckpoint(Path database) {
    Path file = readCurrent(database);
    verifyRecords(new Manifest(file, StoreDirectory.sizeBytes(file)));
  }

  private static Manifest liveManifest(RocksDbHandle database) {
    try {
      RocksDB.LiveFiles live = database.db().getLiveFiles(false);
      String name =
          live.files.stream().filter(file -> file.startsWith("/MANIFEST-")).findAny().orElseThrow();
      return new Manifest(Path.of(database.directory().toString(), name), live.manifestFileSize);
    } catch (RocksDBException e) {
      throw RocksDbHandle.toStoreException("cannot list " + database.directory(), e);
    }
  }

  private static Path readCurrent(Path database) {
    Path file = database.resolve("CURRENT");
    String text = new String(read(file, 0), StandardCharsets.ISO_8859_1);
    if (!text.matches("MANIFEST-[0-9]+\n")) {
      throw damaged("corrupt", file + " does not name a MANIFEST");
    }
    return database.resolve(text.strip());
  }

  private static void verifyRecords(Manifest manifest) {
    for (long offset = 0; offset < manifest.bytes(); offset += DirectReader.CHUNK_BYTES) {
      byte[] chunk = read(manifest.file(), offset);
      int expected = (int) Math.min(DirectReader.CHUNK_BYTES, manifest.bytes() - offset);
      if (chunk.length < expected) {
        throw damaged(
            "corrupt", manifest.file() + " is shorter than " + manifest.bytes() + " bytes");
      }
      for (int start = 0; start < expected; start += BLOCK_BYTES) {
        if (!isIntactBlock(chunk, start, Math.min(expected, start + BLOCK_BYTES))) {
          throw damaged(
              "corrupt",
              manifest.file() + " has a wrong checksum in the block at byte " + (offset + start));
        }
      }
    }
  }

  private static boolean isIntactBlock(byte[] chunk, int start, int end) {
    ByteBuffer fields = ByteBuffer.wrap(chunk).order(ByteOrder.LITTLE_ENDIAN);
    int position = start;
    while (end - position >= HEADER_BYTES) {
      int length = Short.toUnsignedInt(fields.getShort(position + LENGTH_OFFSET));
      if (position + HEADER_BYTES + length > end) {
        return false;
      }
      CRC32C checksum = new CRC32C();
      checksum.update(chunk, position + TYPE_OFFSET, 1 + length);
      if (fields.getInt(position)
          != Integer.rotateRight((int) checksum.getValue(), MASK_ROTATION) + MASK_DELTA) {
        return false;
      }
      position += HEADER_BYTES + length;
    }
    return true;
  }

  private static byte[] read(Path file, long offset) {
    try {
      return DirectReader.readChunk(file, offset);
    } catch (IOException e) {
      throw DirectReader.isDamage(e)
          ? new StoreDamagedException(
              "a file of the store is missing or unreadable: " + file + ": " + e, e)
          : new StoreException("cannot verify " + file + ": " + e, e);
    }
  }

  private static StoreDamagedException damaged(String kind, String detail) {
    return new StoreDamagedException("a file of the store is " + kind + ": " + detail);
  }
}

package bindery.dhcpd;

import bindery.feeder.FeedEntry;
import bindery.feeder.FeedEntry.Ignored;
import bindery.feeder.FeedInput;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * Reads an ISC dhcpd DHCPv6 lease file once, returning its declarations as feed entries in file
 * order. dhcpd appends changes, so the last declaration of a lease wins. Buffers one declaration.
 * Not thread-safe; the caller closes it.
 */
public final class DhcpdLeaseFileReader implements FeedInput {
  private final long bytesTotal;
  private final DhcpdTokenizer tokenizer;
  private final DeclarationConverter converter;
  private @Nullable FeedEntry first; // read by open(), and not returned yet

  private DhcpdLeaseFileReader(Path path) throws IOException {
    bytesTotal = Files.size(path);
    tokenizer = new DhcpdTokenizer(Files.newInputStream(path));
    converter = new DeclarationConverter(path.toString());
  }

  /**
   * Opens the file and reads up to its first lease, so that a wrong file is refused before anything
   * is fed.
   *
   * @throws IOException if the file is missing, unreadable, or not a DHCPv6 lease file of dhcpd
   */
  public static DhcpdLeaseFileReader open(Path path) throws IOException {
    if (Files.isDirectory(path)) {
      throw new IOException(
          path + ": is a directory (expected a lease file, such as dhcpd6.leases)");
    }
    if (!Files.exists(path)) {
      throw new FileNotFoundException(path + ": no such lease file");
    }
    DhcpdLeaseFileReader reader = new DhcpdLeaseFileReader(path);
    try {
      reader.readFirst();
      return reader;
    } catch (IOException | RuntimeException e) {
      reader.close();
      throw e;
    }
  }

  private void readFirst() throws IOException {
    converter.begin(tokenizer);
    first = read();
    if (first == null && !converter.isRecognized()) {
      if (tokenizer.offset() > 0) {
        throw converter.onlyCommentsError();
      }
      // Packages create the file empty, and dhcpd writes a header when it starts. Until then, the
      // file is no evidence that the server has no leases.
      first = new Ignored(converter.lines(1, 1), Ignored.EMPTY);
    }
  }

  @Override
  public @Nullable FeedEntry next() throws IOException {
    FeedEntry entry = first;
    first = null;
    return entry == null ? read() : entry;
  }

  private @Nullable FeedEntry read() throws IOException {
    while (true) {
      Declaration declaration = Declaration.read(tokenizer);
      if (declaration == null) {
        return null;
      }
      FeedEntry entry = converter.convert(declaration);
      if (entry != null) {
        return entry;
      }
    }
  }

  @Override
  public long bytesRead() {
    return tokenizer.bytesRead();
  }

  @Override
  public long bytesTotal() {
    return bytesTotal;
  }

  @Override
  public void close() throws IOException {
    tokenizer.close();
  }
}

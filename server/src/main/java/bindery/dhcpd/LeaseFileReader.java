package bindery.dhcpd;

import bindery.feeder.FeedEntry;
import bindery.feeder.FeedEntry.LeftOut;
import bindery.feeder.FeedInput;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The lease file of an ISC dhcpd that serves DHCPv6, one declaration after the other. dhcpd appends
 * what changed, so the last word on a lease holds. Memory: one declaration. One thread; closed by
 * who opened it.
 */
public final class LeaseFileReader implements FeedInput {
  private final long bytesTotal;
  private final Tokens tokens;
  private final Meaning meaning;
  private @Nullable FeedEntry first; // read by open(), and not returned yet

  private LeaseFileReader(Path path) throws IOException {
    bytesTotal = Files.size(path);
    tokens = new Tokens(Files.newInputStream(path));
    meaning = new Meaning(path.toString());
  }

  /**
   * Opens the file and reads up to its first lease, so that a wrong file is refused before anything
   * is fed.
   *
   * @throws IOException if the file is missing, unreadable, or not a DHCPv6 lease file of dhcpd
   */
  public static LeaseFileReader open(Path path) throws IOException {
    if (Files.isDirectory(path)) {
      throw new IOException(path + ": a folder (expected a lease file, such as dhcpd6.leases)");
    }
    if (!Files.exists(path)) {
      throw new FileNotFoundException(path + ": no such lease file");
    }
    LeaseFileReader reader = new LeaseFileReader(path);
    try {
      reader.readFirst();
      return reader;
    } catch (IOException | RuntimeException e) {
      reader.close();
      throw e;
    }
  }

  private void readFirst() throws IOException {
    meaning.begin(tokens);
    first = read();
    if (first == null && !meaning.isRecognized()) {
      if (tokens.offset() > 0) {
        throw meaning.onlyComments();
      }
      // Packages create the file empty, and dhcpd writes a header when it starts. Until then, the
      // file is no evidence that the server has no leases.
      first = new LeftOut(meaning.lines(1, 1), LeftOut.EMPTY);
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
      Declaration declaration = Declaration.read(tokens);
      if (declaration == null) {
        return null;
      }
      FeedEntry entry = meaning.of(declaration);
      if (entry != null) {
        return entry;
      }
    }
  }

  @Override
  public long bytesRead() {
    return tokens.bytesRead();
  }

  @Override
  public long bytesTotal() {
    return bytesTotal;
  }

  @Override
  public void close() throws IOException {
    tokens.close();
  }
}

package bindery.kea.csv;

import bindery.feeder.FeedEntry;
import bindery.feeder.FeedInput;
import bindery.kea.lease.RelayVariables;
import bindery.kea.syntax.KeaFormatException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Builds, writes and reads Kea lease files for tests. */
public final class KeaCsvRows {
  /** The header that schema 5.0 writes. */
  static final String HEADER =
      "address,duid,valid_lifetime,expire,subnet_id,pref_lifetime,lease_type,iaid,prefix_len,"
          + "fqdn_fwd,fqdn_rev,hostname,hwaddr,state,user_context,hwtype,hwaddr_source,pool_id";

  /** The escaped user context of a lease granted through one relay. */
  public static final String CONTEXT =
      "{ \"ISC\": { \"relay-info\": [ { \"hop\": 0&#x2c \"link\": \"2001:db8:100::1\"&#x2c"
          + " \"options\": \"0x0012000D78652D302F302F332E313030310025000B00007ED9706F72742D3137"
          + "0035000A0003000102005E100001\"&#x2c \"peer\": \"fe80::211:22ff:fe33:4455\"&#x2c"
          + " \"relay-id\": \"0003000102005E100001\"&#x2c"
          + " \"remote-id\": \"00007ED9706F72742D3137\" } ] } }";

  private KeaCsvRows() {}

  /** Returns a row for a delegated /56, with the given cells overriding the defaults. */
  static String prefix(Cell... cells) {
    return row("2001:db8:cafe:4200::", 2, 56, cells);
  }

  /** Returns a row for an address. */
  static String address(Cell... cells) {
    return row("2001:db8:100::1:2a", 0, 128, cells);
  }

  record Cell(String column, String text) {}

  static Cell cell(String column, Object text) {
    return new Cell(column, text.toString());
  }

  private static String row(String address, int type, int length, Cell... cells) {
    List<String> names = List.of(HEADER.split(",", -1));
    List<String> row =
        new ArrayList<>(
            List.of(
                address,
                "00:03:00:01:00:11:22:33:44:55",
                "7200",
                "1788007200",
                "1024",
                "4500",
                String.valueOf(type),
                "1",
                String.valueOf(length),
                "0",
                "0",
                "",
                "",
                "0",
                "",
                "0",
                "0",
                "0"));
    for (Cell cell : cells) {
      row.set(names.indexOf(cell.column()), cell.text());
    }
    return String.join(",", row);
  }

  /** Writes a lease file with the default header. */
  public static Path write(Path file, String... rows) {
    return writeText(file, HEADER + "\n" + String.join("", lines(rows)));
  }

  private static List<String> lines(String... rows) {
    return List.of(rows).stream().map(row -> row + "\n").toList();
  }

  /** Writes the text verbatim. */
  public static Path writeText(Path file, String text) {
    try {
      return Files.writeString(file, text, StandardCharsets.ISO_8859_1);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Reads all entries of a lease file and its cleanup files. */
  static List<FeedEntry> read(Path file) throws IOException, KeaFormatException {
    List<FeedEntry> rows = new ArrayList<>();
    try (FeedInput reader = KeaLeaseFileReader.open(file, RelayVariables.NONE)) {
      FeedEntry row = reader.next();
      while (row != null) {
        rows.add(row);
        row = reader.next();
      }
    }
    return rows;
  }
}

package bindery.cli.print;

import bindery.argument.OptionNames;
import bindery.command.ExitCode;
import bindery.model.DhcpTime;
import bindery.model.OptionCode;
import bindery.wire.ClientData;
import bindery.wire.DhcpOption;
import bindery.wire.LeaseOption;
import bindery.wire.RelayData;
import bindery.wire.RelayHop;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Writes query results as RFC 4180 CSV, with a header and one line per lease. The columns are a
 * stable interface.
 *
 * <pre>{@code
 * client,kind,lease,preferred,valid,clt_age,base_time,relayed_by,link,peer,interface_id,remote_id,relay_id,options,query,server
 * 0003...0b,prefix,3fff:0:100::/56,3600,7265,120,,2001:db8:ff::9,2001:db8:a::1,fe80::1,e0,32473:706f,0003...,,relay 0003...,
 * }</pre>
 *
 * <p>Lifetimes and age are in seconds (4294967295 is infinite); {@code base_time} is in Unix
 * seconds. Missing values are empty. Link, peer and the IDs come from the hop that locates the
 * client. Options share one field, as {@code NAME=TEXT} separated by semicolons. Client or relay
 * text that a spreadsheet would run as a formula is prefixed with an apostrophe.
 */
public final class BindingCsvWriter extends BindingWriter {
  private static final List<String> HEADER =
      List.of(
          "client",
          "kind",
          "lease",
          "preferred",
          "valid",
          "clt_age",
          "base_time",
          "relayed_by",
          "link",
          "peer",
          "interface_id",
          "remote_id",
          "relay_id",
          "options",
          "query",
          "server");

  // Matches the start of a formula (OWASP, CSV Injection), also after a semicolon, which some
  // spreadsheets treat as a separator.
  private static final Pattern FORMULA = Pattern.compile("(^|;)(?=[\\s\"]*[=+\\-@])");

  private boolean headerWritten;

  public BindingCsvWriter(PrintWriter out) {
    super(out);
  }

  @Override
  void write(Origin origin, ClientData data) {
    writeHeader();
    Optional<RelayHop> hop = data.relayData().flatMap(RelayData::nearest);
    for (LeaseOption lease : data.leases()) {
      List<String> fields =
          List.of(
              data.client().toString(),
              lease.key().kind().toString().toLowerCase(Locale.ROOT),
              lease.key().toString(),
              Long.toString(lease.preferredLifetime()),
              Long.toString(lease.validLifetime()),
              Long.toString(data.cltAge()),
              origin.baseTime().isPresent()
                  ? Long.toString(DhcpTime.toUnixSeconds(origin.baseTime().getAsLong()))
                  : "",
              data.relayData().map(RelayData::source).map(Object::toString).orElse(""),
              hop.map(RelayHop::linkAddress).map(Object::toString).orElse(""),
              hop.map(RelayHop::peerAddress).map(Object::toString).orElse(""),
              optionText(hop, OptionCode.INTERFACE_ID),
              optionText(hop, OptionCode.REMOTE_ID),
              optionText(hop, OptionCode.RELAY_ID),
              escapeFormulas(
                  data.options().stream()
                      .map(option -> OptionNames.nameOf(option.code()) + "=" + optionText(option))
                      .collect(Collectors.joining(";"))),
              origin.query().words(),
              origin.server());
      out().println(formatLine(fields));
    }
  }

  private void writeHeader() {
    if (!headerWritten) {
      headerWritten = true;
      out().println(formatLine(HEADER));
    }
  }

  @Override
  void writeTrailer(ExitCode exitCode) {
    writeHeader();
  }

  private static String optionText(Optional<RelayHop> hop, int code) {
    return hop.flatMap(found -> found.option(code))
        .map(BindingCsvWriter::optionText)
        .map(BindingCsvWriter::escapeFormulas)
        .orElse("");
  }

  private static String optionText(DhcpOption option) {
    return OptionFormatter.format(option).orElse("0x" + option.data().hex());
  }

  /** Inserts an apostrophe before text that a spreadsheet would run as a formula. */
  public static String escapeFormulas(String text) {
    // Most text needs no regular expression, and an export has millions of fields.
    boolean isPlain =
        text.isEmpty() || (Character.isLetterOrDigit(text.charAt(0)) && text.indexOf(';') < 0);
    return isPlain ? text : FORMULA.matcher(text).replaceAll("$1'");
  }

  /** Joins the fields with commas and quotes those that need it (RFC 4180 2). */
  public static String formatLine(List<String> fields) {
    StringJoiner line = new StringJoiner(",");
    for (String field : fields) {
      line.add(needsQuotes(field) ? "\"" + field.replace("\"", "\"\"") + "\"" : field);
    }
    return line.toString();
  }

  private static boolean needsQuotes(String field) {
    for (int i = 0; i < field.length(); i++) {
      char c = field.charAt(i);
      if (c == ',' || c == '"' || c < ' ') {
        return true;
      }
    }
    return false;
  }
}

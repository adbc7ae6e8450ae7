package bindery.cli.print;

import bindery.wire.MalformedMessageException;
import bindery.wire.RelayData;
import bindery.wire.RelayHop;
import java.util.ArrayList;
import java.util.List;

/** Formats a binding's relay data hop by hop, for table output. */
final class RelayDataFormatter {
  private RelayDataFormatter() {}

  /** Returns the fields of each line, starting with the relay nearest to the server. */
  static List<List<String>> lines(RelayData relay) {
    List<List<String>> lines = new ArrayList<>();
    lines.add(List.of("relayed by " + relay.source()));
    try {
      for (RelayHop hop : relay.hops()) {
        List<String> fields = new ArrayList<>();
        fields.add("hop " + hop.hopCount());
        fields.add("link " + hop.linkAddress());
        fields.add("peer " + hop.peerAddress());
        hop.options().forEach(option -> fields.add(OptionFormatter.formatWithName(option)));
        lines.add(fields);
      }
    } catch (MalformedMessageException e) {
      lines.add(List.of("malformed relay data: " + e.getMessage()));
    }
    return lines;
  }
}

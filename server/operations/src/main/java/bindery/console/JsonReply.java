package bindery.console;

import bindery.base.VisibleText;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Iterator;

/**
 * Writes a JSON object that has one long array, without keeping more than one of its rows as JSON.
 *
 * @param head the fields before the array; at least one
 * @param tail the fields after the array; at least one
 */
record JsonReply(ObjectNode head, String arrayName, Iterator<ObjectNode> rows, ObjectNode tail) {
  /** Writes the object as one line. Call it once. */
  void writeTo(OutputStream out) throws IOException {
    String start = text(head);
    write(out, start.substring(0, start.length() - 1) + ",\"" + arrayName + "\":[");
    for (String separator = ""; rows.hasNext(); separator = ",") {
      write(out, separator + text(rows.next()));
    }
    write(out, "]," + text(tail).substring(1) + "\n");
  }

  // JSON escaping leaves some characters that terminals interpret.
  static String text(ObjectNode object) {
    return VisibleText.of(object.toString());
  }

  private static void write(OutputStream out, String text) throws IOException {
    out.write(text.getBytes(StandardCharsets.UTF_8));
  }
}

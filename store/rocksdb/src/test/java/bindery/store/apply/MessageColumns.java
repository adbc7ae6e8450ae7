package bindery.store.apply;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedInputStream;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.zip.GZIPInputStream;

/**
 * Stores serialized protobuf messages with one column for each field, and restores them byte for
 * byte. Generated logs then compress to less than half of their usual gzip size.
 *
 * <p>A column numbers its distinct values, and stores each value only at its first use. Each
 * message type has a further column for the tags of its fields. A time is stored as its distance
 * from the previous time.
 */
final class MessageColumns {
  private static final String NEW_VALUES = "new values";

  // The forms of a number. Any number in the range of Unix times is treated as a time.
  private static final int PLAIN = 0;
  private static final int SECONDS = 1;
  private static final int MILLIS = 2;

  private MessageColumns() {}

  private interface Encoder {
    void writeTo(CodedOutputStream out) throws IOException;
  }

  private static ByteString encode(Encoder encoder) throws IOException {
    ByteString.Output bytes = ByteString.newOutput();
    CodedOutputStream out = CodedOutputStream.newInstance(bytes, 64);
    encoder.writeTo(out);
    out.flush();
    return bytes.toByteString();
  }

  private static FieldDescriptor field(Descriptor type, int tag) {
    return type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
  }

  private static String columnOf(FieldDescriptor field) {
    return field.getContainingType().getName() + "." + field.getNumber();
  }

  /** Collects values and messages in memory. */
  static final class Writer {
    private final Map<String, ByteString.Output> columns = new TreeMap<>();
    private final Map<String, Map<ByteString, Integer>> numbers = new HashMap<>();
    private long previousTime;

    /** Adds a value to a column. */
    void add(String column, ByteString value) throws IOException {
      Map<ByteString, Integer> known = numbers.computeIfAbsent(column, unused -> new HashMap<>());
      Integer number = known.putIfAbsent(value, known.size() + 1);
      append(column, out -> out.writeUInt32NoTag(number == null ? 0 : number));
      if (number == null) {
        append(NEW_VALUES + column, out -> out.writeBytesNoTag(value));
      }
    }

    private void append(String column, Encoder encoder) throws IOException {
      encode(encoder).writeTo(columns.computeIfAbsent(column, unused -> ByteString.newOutput()));
    }

    void addMessage(Descriptor type, ByteString message) throws IOException {
      CodedInputStream in = message.newCodedInput();
      add(
          type.getName(),
          encode(
              tags -> {
                for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
                  tags.writeUInt32NoTag(tag);
                  addField(field(type, tag), WireFormat.getTagWireType(tag), in);
                }
              }));
    }

    private void addField(FieldDescriptor field, int wireType, CodedInputStream in)
        throws IOException {
      if (field.getType() == FieldDescriptor.Type.MESSAGE) {
        addMessage(field.getMessageType(), in.readBytes());
        return;
      }
      add(
          columnOf(field),
          switch (wireType) {
            case WireFormat.WIRETYPE_VARINT -> packNumber(in.readUInt64());
            case WireFormat.WIRETYPE_LENGTH_DELIMITED -> in.readBytes();
            case WireFormat.WIRETYPE_FIXED64 -> ByteString.copyFrom(in.readRawBytes(Long.BYTES));
            default -> throw new IOException("unsupported wire type of " + field.getFullName());
          });
    }

    private ByteString packNumber(long number) throws IOException {
      int form =
          isTime(number) ? SECONDS : number % 1_000 == 0 && isTime(number / 1_000) ? MILLIS : PLAIN;
      long time = form == MILLIS ? number / 1_000 : number;
      long stored = form == PLAIN ? number : time - previousTime;
      previousTime = form == PLAIN ? previousTime : time;
      return encode(
          out -> {
            out.writeUInt32NoTag(form);
            out.writeSInt64NoTag(stored);
          });
    }

    private static boolean isTime(long seconds) {
      return seconds >= 1L << 30 && seconds < 1L << 31;
    }

    ByteString toBytes() throws IOException {
      return encode(
          out -> {
            for (Map.Entry<String, ByteString.Output> column : columns.entrySet()) {
              out.writeStringNoTag(column.getKey());
              out.writeBytesNoTag(column.getValue().toByteString());
            }
          });
    }
  }

  /** Returns the values and messages in the order in which a {@link Writer} received them. */
  static final class Reader {
    private final Map<String, CodedInputStream> columns = new HashMap<>();
    private final Map<String, List<ByteString>> values = new HashMap<>();
    private long previousTime;

    Reader(byte[] bytes) throws IOException {
      CodedInputStream in = CodedInputStream.newInstance(bytes);
      while (!in.isAtEnd()) {
        columns.put(in.readString(), in.readBytes().newCodedInput());
      }
    }

    /** Reads a compressed recording from the resources of this package. */
    static Reader of(String recording) throws IOException {
      try (InputStream in = new GZIPInputStream(Reader.class.getResourceAsStream(recording))) {
        return new Reader(in.readAllBytes());
      }
    }

    private CodedInputStream column(String name) {
      return Objects.requireNonNull(columns.get(name), name);
    }

    ByteString next(String column) throws IOException {
      List<ByteString> known = values.computeIfAbsent(column, unused -> new ArrayList<>());
      int number = column(column).readUInt32();
      if (number == 0) {
        known.add(column(NEW_VALUES + column).readBytes());
      }
      return known.get((number == 0 ? known.size() : number) - 1);
    }

    ByteString nextMessage(Descriptor type) throws IOException {
      CodedInputStream tags = next(type.getName()).newCodedInput();
      return encode(
          out -> {
            for (int tag = tags.readTag(); tag != 0; tag = tags.readTag()) {
              out.writeUInt32NoTag(tag);
              copyField(field(type, tag), WireFormat.getTagWireType(tag), out);
            }
          });
    }

    private void copyField(FieldDescriptor field, int wireType, CodedOutputStream out)
        throws IOException {
      ByteString value =
          field.getType() == FieldDescriptor.Type.MESSAGE
              ? nextMessage(field.getMessageType())
              : next(columnOf(field));
      switch (wireType) {
        case WireFormat.WIRETYPE_VARINT -> out.writeUInt64NoTag(unpackNumber(value));
        case WireFormat.WIRETYPE_LENGTH_DELIMITED -> out.writeBytesNoTag(value);
        default -> out.writeRawBytes(value);
      }
    }

    private long unpackNumber(ByteString packed) throws IOException {
      CodedInputStream in = packed.newCodedInput();
      int form = in.readUInt32();
      long stored = in.readSInt64();
      if (form == PLAIN) {
        return stored;
      }
      previousTime += stored;
      return form == MILLIS ? previousTime * 1_000 : previousTime;
    }
  }
}

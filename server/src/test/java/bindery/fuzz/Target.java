package bindery.fuzz;

import bindery.leasequery.tcp.FrameDecoderFuzz;
import bindery.model.Bytes;
import bindery.store.row.RowCodecFuzz;
import bindery.store.row.RowSeeds;
import bindery.wire.QueryDecoderFuzz;
import bindery.wire.WireVectors;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Describes one fuzz target and its seed inputs.
 *
 * @param type the class that Jazzer calls
 * @param runner runs one input
 * @param seeds rows, test vectors, past failures, and inputs that add coverage. The last two are in
 *     {@code fuzz/TYPE.txt}, each as a # comment line and a line of hexadecimal
 * @param inputCount the number of inputs in a normal test run
 */
record Target(Class<?> type, Consumer<byte[]> runner, List<byte[]> seeds, int inputCount) {
  private static final List<String> NAMES =
      List.of("Q1", "Q2", "Q3", "Q4", "Q5", "R1", "R3", "A1", "A4");

  static Stream<Target> all() throws IOException {
    List<byte[]> messages = new ArrayList<>();
    List<byte[]> streams = new ArrayList<>();
    for (String name : NAMES) {
      messages.add(WireVectors.message(name));
      // Segments of 1, 60 and 3 bytes in turn, and then a single segment.
      String frames = WireVectors.frame(name) + "" + WireVectors.frame("Q1");
      streams.add(Bytes.parseHex("03013c03" + frames).toArray());
      streams.add(Bytes.parseHex("00" + frames).toArray());
    }
    return Stream.of(
        of(FrameDecoderFuzz.class, FrameDecoderFuzz::fuzzerTestOneInput, streams, 120_000),
        of(QueryDecoderFuzz.class, QueryDecoderFuzz::fuzzerTestOneInput, messages, 230_000),
        of(RowCodecFuzz.class, RowCodecFuzz::fuzzerTestOneInput, RowSeeds.all(), 380_000));
  }

  private static Target of(
      Class<?> type, Consumer<byte[]> runner, List<byte[]> seeds, int inputCount)
      throws IOException {
    List<byte[]> all = new ArrayList<>(seeds);
    String findings = "/fuzz/" + type.getSimpleName() + ".txt";
    try (InputStream in = Objects.requireNonNull(Target.class.getResourceAsStream(findings))) {
      new String(in.readAllBytes(), StandardCharsets.US_ASCII)
          .lines()
          .filter(line -> !line.isEmpty() && !line.startsWith("#"))
          .forEach(line -> all.add(Bytes.parseHex(line.replace(" ", "")).toArray()));
    }
    return new Target(type, runner, all, inputCount);
  }

  @Override
  public String toString() {
    return type.getSimpleName();
  }
}

package bindery.released;

import bindery.v1.FoundLease;
import bindery.v1.JobStatus;
import bindery.v1.LeaseHistoryResponse;
import bindery.v1.Link;
import bindery.v1.SourceStatus;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/**
 * Holds the stored data of a node, as {@link NodeContentReader} gets it from the API.
 *
 * <p>Its file is gzipped text. Each line has a keyword, and then a setting or one message in the
 * text format of protobuf.
 *
 * @param holds the sweeps that wait for approval
 * @param histories one for each address or prefix
 */
public record NodeContent(
    Map<String, String> settings,
    List<Link> links,
    List<SourceStatus> sources,
    List<JobStatus> holds,
    List<FoundLease> leases,
    List<LeaseHistoryResponse> histories) {

  /** Reads a file that {@link #write} has written. */
  public static NodeContent load(Path file) throws IOException {
    List<String> lines;
    try (InputStream in = new GZIPInputStream(Files.newInputStream(file))) {
      lines = new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
    }
    Map<String, String> settings = new TreeMap<>();
    for (String setting : select(lines, "setting")) {
      int space = setting.indexOf(' ');
      settings.put(setting.substring(0, space), setting.substring(space + 1));
    }
    return new NodeContent(
        settings,
        parse(lines, "link", Link.class),
        parse(lines, "source", SourceStatus.class),
        parse(lines, "hold", JobStatus.class),
        parse(lines, "lease", FoundLease.class),
        parse(lines, "history", LeaseHistoryResponse.class));
  }

  private static List<String> select(List<String> lines, String keyword) {
    return lines.stream()
        .filter(line -> line.startsWith(keyword + " "))
        .map(line -> line.substring(keyword.length() + 1))
        .toList();
  }

  private static <T extends Message> List<T> parse(
      List<String> lines, String keyword, Class<T> type) throws IOException {
    List<T> messages = new ArrayList<>();
    for (String text : select(lines, keyword)) {
      messages.add(TextFormat.parse(text, type));
    }
    return messages;
  }

  void write(Path file) throws IOException {
    List<String> lines = new ArrayList<>(linesWithoutHistory());
    lines.addAll(format("history", histories));
    try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(file))) {
      out.write((String.join("\n", lines) + "\n").getBytes(StandardCharsets.UTF_8));
    }
  }

  /** Returns this content with the counts that the same holds have in later content. */
  public NodeContent withHoldCountsOf(NodeContent later) {
    List<JobStatus> recounted = new ArrayList<>();
    for (JobStatus hold : holds) {
      JobStatus counted =
          later.holds().stream()
              .filter(each -> each.getSource().equals(hold.getSource()))
              .findFirst()
              .orElseThrow();
      recounted.add(
          hold.toBuilder().setLive(counted.getLive()).setGoing(counted.getGoing()).build());
    }
    return new NodeContent(settings, links, sources, recounted, leases, histories);
  }

  /** Returns the lines of the settings, links, sources, holds and leases. */
  public List<String> linesWithoutHistory() {
    List<String> lines = new ArrayList<>();
    new TreeMap<>(settings).forEach((name, value) -> lines.add("setting " + name + " " + value));
    lines.addAll(format("link", links));
    lines.addAll(format("source", sources));
    lines.addAll(format("hold", holds));
    lines.addAll(format("lease", leases));
    return lines;
  }

  private static List<String> format(String keyword, List<? extends Message> messages) {
    return messages.stream()
        .map(each -> keyword + " " + TextFormat.shortDebugString(each))
        .toList();
  }

  /** Returns the history of each address or prefix. */
  public Map<String, LeaseHistoryResponse> historyByAddress() {
    return new TreeMap<>(
        histories.stream()
            .collect(Collectors.toMap(LeaseHistoryResponse::getAddress, history -> history)));
  }
}

package bindery.cli.feed;

import bindery.command.BaseCommand;
import bindery.command.CommandException;
import bindery.command.Confirmation;
import bindery.command.DeadlockDetector;
import bindery.command.ExitCode;
import bindery.command.Invocation;
import bindery.feeder.FeederId;
import bindery.feeder.LineReader;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Implements {@code bindery feed json}, which feeds lease updates from JSON lines. */
@Command(
    name = "json",
    description = {
      "Feeds lease updates from JSON lines until the input ends. Other leases are kept, unless --sync is given.",
      "Consecutive lines with the same client and cltt form one exchange, which is sent when a"
          + " different line follows or the input pauses. An invalid line is reported and skipped."
    },
    footer = {
      "",
      "Keys (times are Unix seconds; lifetimes are seconds, 4294967295 is infinite;",
      "a key with the value null counts as absent):",
      "  op             put: lease granted or renewed; end: lease ended; seen: the client",
      "                 sent a message, but its leases did not change",
      "  client         DUID in hexadecimal; optional for an end with reason declined",
      "  address | prefix   the lease, 2001:db8::1 or 3fff:0:1::/56; optional for seen",
      "  iaid           0..4294967295; default 0",
      "  preferred, valid   lifetimes for put, counted from granted",
      "  cltt           time of the exchange (client last transaction time)",
      "  granted        start of the lifetimes; default cltt",
      "  reason         for end: released (default), declined, expired, removed",
      "  link           name of the client's link, if known",
      "  subnet_id      the DHCPv6 server's subnet ID, if known",
      "  relays         outermost first, each {\"hop\":0,\"link\":ADDRESS,\"peer\":ADDRESS,",
      "                 \"options\":HEX}; omit if the client is not behind a relay",
      "  relay_source   source address of the relayed packet; default the outermost link",
      "  options        complete DHCPv6 options that queries may request, as HEX",
      "  hostname       client's host name, stored for operators",
      "",
      "Example: echo '{\"op\":\"put\",\"client\":\"0003000102005e20000b\",\"address\":"
          + "\"2001:db8:a::1\",\"iaid\":1,\"preferred\":3600,\"valid\":7200,"
          + "\"cltt\":1764000000}' | bindery feed json -"
    },
    mixinStandardHelpOptions = true)
public final class FeedJsonCommand extends BaseCommand {
  private final Invocation invocation;

  @Mixin private FeedArguments arguments = new FeedArguments();

  @Mixin private final Confirmation confirmation;

  @Option(
      names = "--sync",
      description =
          "Runs a full resync: removes the source's leases that are not in the input, unless"
              + " another source holds them. Removes nothing if a line is rejected (not merely"
              + " skipped for its DUID) or the removal needs approval (see bindery source"
              + " accept-sweep).")
  private boolean isSync;

  @Parameters(
      index = "0",
      paramLabel = "FILE|-",
      description = "Input file, or - for standard input.")
  private String file = "-";

  public FeedJsonCommand(Invocation invocation) {
    this.invocation = invocation;
    confirmation = new Confirmation(invocation);
  }

  @Override
  public Integer call() throws CommandException, IOException, InterruptedException {
    try (JsonUpdateReader updates = open();
        DeadlockDetector deadlocks = new DeadlockDetector()) {
      deadlocks.start(); // a pipe can stay open as long as its server runs
      FeederId feeder = arguments.feederId("json", "json");
      new ImportPrompt(confirmation, arguments.api(), err()).confirm(feeder, isSync);
      FeedRunner runner =
          new FeedRunner(updates, feeder, arguments.api(), err(), invocation.terminal(), isSync);
      ExitCode code = runner.run();
      // Unlike a lease file, this input is the user's own, so a skipped line may be a typo.
      return (runner.hasSkipped() ? ExitCode.REJECTS : code).number();
    }
  }

  private JsonUpdateReader open() throws IOException {
    if (file.equals("-")) {
      return new JsonUpdateReader(file, new LineReader(invocation.in()), 0);
    }
    Path path = Path.of(file);
    if (Files.isDirectory(path)) {
      throw new IOException(file + ": is a directory (expected a file of JSON lines)");
    }
    if (Files.exists(path) && !Files.isRegularFile(path)) {
      // A pipe cannot be read twice, and only this stream reports whether it has input.
      return new JsonUpdateReader(file, new LineReader(new FileInputStream(file)), 0);
    }
    try (InputStream in = Files.newInputStream(path)) {
      JsonUpdateReader.checkHead(file, in.readNBytes(LineReader.LINE_BYTES_MAX));
    }
    return new JsonUpdateReader(file, new LineReader(Files.newInputStream(path)), Files.size(path));
  }
}

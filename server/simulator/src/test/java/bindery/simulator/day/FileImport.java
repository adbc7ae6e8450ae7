package bindery.simulator.day;

import bindery.apiclient.ApiException;
import bindery.apiclient.ServerList;
import bindery.feeder.FeedEntry;
import bindery.feeder.FeedEntryWriter;
import bindery.feeder.FeedInput;
import bindery.feeder.FeedOptions;
import bindery.feeder.FeedStream;
import bindery.feeder.FeedTracker;
import bindery.feeder.FeederId;
import bindery.kea.csv.KeaLeaseFileReader;
import bindery.kea.syntax.KeaFormatException;
import bindery.simulator.cluster.NodeChannel;
import bindery.simulator.cluster.SimulatedNode;
import bindery.simulator.time.Program;
import java.io.IOException;
import java.nio.file.Path;

/** Sends what {@code bindery feed kea-csv FILE} sends, without its prompt and its summary. */
final class FileImport {
  private FileImport() {}

  static void start(Path file, Site site) {
    Program program = site.loop().newProgram("the import", site.loop().clock(() -> 0));
    NodeChannel channel = new NodeChannel(site.node(), program, "operator", () -> false);
    Runnable command =
        () -> {
          try {
            feed(file, channel.asServerList(), program);
          } catch (ApiException | IOException | KeaFormatException | InterruptedException e) {
            site.story().addReaction("The import fails: " + e.getClass().getSimpleName());
          }
        };
    program.newThread("main", command).start();
  }

  private static void feed(Path file, ServerList servers, Program program)
      throws ApiException, IOException, KeaFormatException, InterruptedException {
    FeedTracker tracker =
        new FeedTracker(program, (lines, lease, reason) -> {}, (lines, warning) -> {});
    FeederId id = new FeederId(SimulatedNode.SOURCE, "kea-csv-once", program.millis()).asImport();
    try (FeedInput input = KeaLeaseFileReader.open(file);
        FeedStream stream =
            FeedStream.open(
                servers, id, FeedOptions.DEFAULT.withScheduler(program), tracker.begin())) {
      FeedEntryWriter writer = new FeedEntryWriter(stream, tracker);
      writer.beginSync(input::shareRead);
      for (FeedEntry entry = input.next(); entry != null; entry = input.next()) {
        var unused = writer.put(entry, FeedTracker.EntryLocation.NONE);
      }
      stream.flush();
      writer.endSync(tracker.isClean());
      stream.flush();
    }
  }
}

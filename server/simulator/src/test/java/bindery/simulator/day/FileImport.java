package bindery.simulator.day;

import bindery.apiclient.ApiException;
import bindery.apiclient.ServerList;
import bindery.feeder.CopyImport;
import bindery.feeder.EntryCounter;
import bindery.feeder.FeedEntry;
import bindery.feeder.FeedEntryWriter;
import bindery.feeder.FeedInput;
import bindery.feeder.FeedOptions;
import bindery.feeder.FeedStream;
import bindery.feeder.FeederId;
import bindery.feeder.ItemTracker;
import bindery.kea.csv.KeaLeaseFileReader;
import bindery.kea.lease.RelayVariables;
import bindery.kea.syntax.KeaFormatException;
import bindery.simulator.cluster.NodeChannel;
import bindery.simulator.cluster.SimulatedNode;
import bindery.simulator.time.Program;
import java.io.IOException;
import java.nio.file.Path;

/** Imports a copy as {@code bindery feed kea-csv FILE} does in a script, without its summary. */
final class FileImport {
  private FileImport() {}

  static void start(Path file, Site site) {
    Program program = site.loop().newProgram("the import", site.loop().clock(() -> 0));
    NodeChannel channel = new NodeChannel(site.node(), program, "operator", () -> false);
    Runnable command =
        () -> {
          try {
            feed(file, channel.asServerList(), program);
          } catch (ApiException e) {
            site.story().addReaction("The import fails: " + e.kind());
          } catch (IOException | KeaFormatException | InterruptedException e) {
            site.story().addReaction("The import fails: " + e.getClass().getSimpleName());
          }
        };
    program.newThread("main", command).start();
  }

  private static void feed(Path file, ServerList servers, Program program)
      throws ApiException, IOException, KeaFormatException, InterruptedException {
    EntryCounter counter = new EntryCounter((lines, lease, reason) -> {}, (lines, warning) -> {});
    ItemTracker items = new ItemTracker(program);
    FeedOptions options = FeedOptions.DEFAULT.withScheduler(program);
    FeederId id = new FeederId(SimulatedNode.SOURCE, "kea-csv-once", program.millis());
    try (FeedInput input = KeaLeaseFileReader.open(file, RelayVariables.NONE);
        FeedStream stream =
            FeedStream.open(
                servers,
                CopyImport.admit(servers, id, options).asImport(),
                options,
                items.newListener())) {
      items.attach(stream);
      FeedEntryWriter writer = new FeedEntryWriter(items, counter);
      writer.beginSync(input::shareRead);
      for (FeedEntry entry = input.next(); entry != null; entry = input.next()) {
        var unused = writer.put(entry, FeedEntryWriter.EntryLocation.NONE);
      }
      stream.flush();
      writer.endSync(counter.isClean());
      stream.flush();
    }
  }
}

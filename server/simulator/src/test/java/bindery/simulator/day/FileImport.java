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
import bindery.kea.lease.RelayVariables;
import bindery.kea.syntax.KeaFormatException;
import bindery.simulator.cluster.NodeChannel;
import bindery.simulator.cluster.SimulatedNode;
import bindery.simulator.time.Program;
import com.google.common.base.Throwables;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.nio.file.Path;
import java.util.Objects;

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
    FeedTracker tracker =
        new FeedTracker(program, (lines, lease, reason) -> {}, (lines, warning) -> {});
    FeedOptions options = FeedOptions.DEFAULT.withScheduler(program);
    FeederId id = new FeederId(SimulatedNode.SOURCE, "kea-csv-once", program.millis());
    try (FeedInput input = KeaLeaseFileReader.open(file, RelayVariables.NONE);
        FeedStream stream =
            FeedStream.open(
                servers, admit(servers, id, options).asImport(), options, tracker.begin())) {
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

  // By reflection, because the simulator must also compile with the package of the baseline.
  private static FeederId admit(ServerList servers, FeederId id, FeedOptions options)
      throws ApiException, InterruptedException {
    try {
      return (FeederId)
          Class.forName("bindery.feeder.CopyImport")
              .getMethod("admit", ServerList.class, FeederId.class, FeedOptions.class)
              .invoke(null, servers, id, options);
    } catch (ClassNotFoundException e) {
      return id; // release 1.0.0 checks nothing
    } catch (InvocationTargetException e) {
      Throwable cause = Objects.requireNonNull(e.getCause());
      Throwables.throwIfInstanceOf(cause, ApiException.class);
      Throwables.throwIfInstanceOf(cause, InterruptedException.class);
      Throwables.throwIfUnchecked(cause);
      throw new IllegalStateException(e);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("CopyImport.admit has changed", e);
    }
  }
}

package bindery.deploy.testbed;

import bindery.deploy.testbed.process.NamespaceRunner;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/**
 * Passes a scenario and the system properties to a new JVM in private namespaces, and runs the
 * scenario there.
 *
 * <p>The {@code lease_query} hook of Kea 3.0.4 rarely crashes Kea. That aborts the run at once, and
 * the scenario is repeated from its start. A restart of Kea would instead change what the scenario
 * may expect. A second crash fails the test, so a feeder that always crashes Kea is still found.
 */
final class ScenarioLauncher {
  private static final String FILE = "scenario";
  private static final String KEA_CRASH_FILE = "kea-crash";

  private ScenarioLauncher() {}

  static void launch(Path directory, long minutes, Testbed.Scenario scenario) throws Exception {
    try {
      launchOnce(directory, minutes, scenario);
    } catch (AssertionError e) {
      if (!Files.exists(directory.resolve(KEA_CRASH_FILE))) {
        throw e;
      }
      System.out.println("repeating the scenario, because Kea has crashed");
      launchOnce(Files.createDirectory(directory.resolve("again")), minutes, scenario);
    }
  }

  /** Exits the scenario's JVM, which ends all processes in its namespace. */
  @SuppressWarnings("SystemExitOutsideMain") // the scenario may be blocked in a long wait
  static void abortAfterKeaCrash(Path directory, String keaLog) {
    System.out.println(keaLog + "\nKea, which has the lease_query hook, has died of SIGSEGV");
    try {
      Files.writeString(directory.resolve(KEA_CRASH_FILE), keaLog);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    System.exit(1);
  }

  private static void launchOnce(Path directory, long minutes, Testbed.Scenario scenario)
      throws Exception {
    Map<String, String> properties = new HashMap<>();
    System.getProperties()
        .stringPropertyNames()
        .forEach(name -> properties.put(name, System.getProperty(name, "")));
    try (var out = new ObjectOutputStream(Files.newOutputStream(directory.resolve(FILE)))) {
      out.writeObject(properties);
      out.writeObject(scenario);
    }
    NamespaceRunner.run(ScenarioLauncher.class, minutes, directory.toString());
  }

  public static void main(String[] arguments) throws Exception {
    Path directory = Path.of(arguments[0]);
    Testbed.Scenario scenario;
    try (var in = new ObjectInputStream(Files.newInputStream(directory.resolve(FILE)))) {
      // The properties come first, because reading the scenario initializes its class.
      ((Map<?, ?>) in.readObject()).forEach(System.getProperties()::putIfAbsent);
      scenario = (Testbed.Scenario) in.readObject();
    }
    String launcher = System.getProperty("testbed.launcher", "");
    PackagedProgram program =
        launcher.isEmpty()
            ? PackagedProgram.unpack(directory)
            : PackagedProgram.ofLauncher(Path.of(launcher), directory);
    Testbed.runHere(program, directory, scenario);
  }
}

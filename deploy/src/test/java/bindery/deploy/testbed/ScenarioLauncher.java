package bindery.deploy.testbed;

import bindery.deploy.testbed.process.NamespaceRunner;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;

/**
 * Passes a scenario and the system properties to a new JVM in private namespaces, and runs the
 * scenario there.
 */
final class ScenarioLauncher {
  private static final String FILE = "scenario";

  private ScenarioLauncher() {}

  static void launch(Path directory, long minutes, Testbed.Scenario scenario) throws Exception {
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

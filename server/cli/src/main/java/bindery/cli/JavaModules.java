package bindery.cli;

import java.util.List;
import java.util.Set;

/** Finds the modules that a reduced Java runtime lacks, such as one that jlink has built. */
final class JavaModules {
  private static final List<String> USED =
      List.of("java.logging", "java.naming", "java.net.http", "jdk.management");

  private JavaModules() {}

  private static boolean isPresent(String module) {
    return ModuleLayer.boot().findModule(module).isPresent();
  }

  /** Returns whether the runtime has the modules that the command needs with any options. */
  static boolean canStart(String command) {
    return isPresent("java.logging")
        && (!Set.of("node", "dev").contains(command) || isPresent("jdk.management"));
  }

  /** Returns the missing modules that some command or option needs. */
  static List<String> missing() {
    return USED.stream().filter(module -> !isPresent(module)).toList();
  }

  /** Returns an error message that names the {@link #missing} modules. */
  static String describeMissing() {
    return "the Java runtime in %s lacks these modules: %s (expected a complete runtime: set JAVA_HOME, or add them with jlink --add-modules)"
        .formatted(System.getProperty("java.home"), String.join(", ", missing()));
  }
}

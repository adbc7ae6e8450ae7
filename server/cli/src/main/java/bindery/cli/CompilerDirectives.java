package bindery.cli;

import java.lang.management.ManagementFactory;
import javax.management.JMException;
import javax.management.JMRuntimeException;
import javax.management.ObjectName;

/**
 * Loads the JIT compiler directives that the launcher names. Java's own option for that would print
 * a line on standard output.
 */
final class CompilerDirectives {
  private CompilerDirectives() {}

  /** Loads the directives, if any. A failure only costs CPU time, so it is a warning. */
  static void load() {
    String file = System.getProperty("bindery.compiler.directives");
    if (file == null) {
      return;
    }
    String result = add(file);
    if (!result.contains("directives added")) {
      System.err.printf(
          "Warning: cannot load %s, so the node needs more CPU time (expected the complete package and OpenJDK): %s%n",
          file, result.strip());
    }
  }

  private static String add(String file) {
    try {
      return String.valueOf(
          ManagementFactory.getPlatformMBeanServer()
              .invoke(
                  new ObjectName("com.sun.management:type=DiagnosticCommand"),
                  "compilerDirectivesAdd",
                  new Object[] {new String[] {'"' + file + '"'}},
                  new String[] {String[].class.getName()}));
    } catch (JMException | JMRuntimeException e) {
      return e.toString();
    }
  }
}

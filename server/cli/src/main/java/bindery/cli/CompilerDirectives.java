package bindery.cli;

import com.sun.management.HotSpotDiagnosticMXBean;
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
    if (file == null || !hasBothCompilers()) {
      return;
    }
    String result = add(file);
    if (!result.contains("directives added")) {
      System.err.printf(
          "Warning: cannot load %s, so the node needs more CPU time (expected the complete package and OpenJDK): %s%n",
          file, result.strip());
    }
  }

  // The directives exclude most code from C2. Without C1, that code would stay interpreted.
  private static boolean hasBothCompilers() {
    try {
      var jvm = ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class);
      return jvm != null
          && jvm.getVMOption("TieredCompilation").getValue().equals("true")
          && jvm.getVMOption("TieredStopAtLevel").getValue().equals("4")
          && !jvm.getVMOption("CompilationMode").getValue().startsWith("high-only");
    } catch (IllegalArgumentException e) {
      return false; // a JVM without these options has other compilers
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
      // Java 17 offers no diagnostic command without this module.
      return JavaModules.isPresent("jdk.jfr")
          ? e.toString()
          : "this Java runtime lacks the module jdk.jfr";
    }
  }
}

package bindery.cli.node;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.function.UnaryOperator;
import javax.management.JMException;
import javax.management.JMRuntimeException;
import javax.management.ObjectName;

/**
 * Loads the JIT compiler directives that the launcher names. Java's own option for that would print
 * a line on standard output.
 *
 * <p>The launcher limits inlining, so the first directive names the calls that a large answer makes
 * for each row. Both files have it, because only the first matching directive applies.
 */
public final class CompilerDirectives {
  private static final String PROPERTY = "bindery.compiler.directives";
  private static final String UDP_FILE = "compiler-directives-udp.json";

  private CompilerDirectives() {}

  /** Loads the directives, if any. A failure only costs CPU time, so it is a warning. */
  public static void load() {
    loadFile(UnaryOperator.identity());
  }

  /**
   * Also lets C2 compile the path of small queries. That takes seconds of CPU time as soon as a
   * node has answered a hundred queries of any kind, and pays off only after tens of thousands. So
   * it is only for nodes that offer UDP. Call it before that code runs, because Java never
   * reconsiders a method that was excluded.
   */
  static void loadForUdp() {
    loadFile(general -> general.resolveSibling(UDP_FILE));
  }

  private static void loadFile(UnaryOperator<Path> fromLaunchersFile) {
    String named = System.getProperty(PROPERTY);
    if (named == null || !hasBothCompilers()) {
      return;
    }
    String file = fromLaunchersFile.apply(Path.of(named)).toString();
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
      return ModuleLayer.boot().findModule("jdk.jfr").isPresent()
          ? e.toString()
          : "this Java runtime lacks the module jdk.jfr";
    } catch (RuntimeException | LinkageError | InternalError e) {
      // The MBean server creates all platform beans, which fails if Java cannot find its cgroup.
      return e.toString();
    }
  }
}

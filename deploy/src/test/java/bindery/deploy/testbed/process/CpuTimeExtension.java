package bindery.deploy.testbed.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Writes the CPU time of each system test class, in whole seconds, to {@code CLASS.cpu} in the
 * directory that the property {@code bindery.cpu.reports} names. {@code deploy/verify} prints it.
 *
 * <p>The time is that of the test's JVM, and of all its descendants that have ended. Linux omits a
 * process whose parent did not wait for it. The time is only right while a JVM runs one class at a
 * time. A failure to measure it never fails a test.
 */
public final class CpuTimeExtension implements BeforeAllCallback {
  // USER_HZ, which does not depend on the kernel's configuration.
  private static final int TICKS_PER_SECOND = 100;

  @Override
  public void beforeAll(ExtensionContext context) {
    String directory = System.getProperty("bindery.cpu.reports");
    if (directory == null) {
      return;
    }
    Path report = Path.of(directory, context.getRequiredTestClass().getName() + ".cpu");
    try {
      long startTicks = readTicks();
      // JUnit closes the store after the class's @AutoClose fields, such as a shared cluster.
      AutoCloseable writer = () -> write(report, startTicks);
      context.getStore(ExtensionContext.Namespace.create(getClass())).put(report, writer);
    } catch (IOException | RuntimeException e) {
      System.err.println("Cannot measure the CPU time: " + e);
    }
  }

  private static void write(Path report, long startTicks) {
    try {
      long ticks = readTicks() - startTicks;
      Files.createDirectories(report.getParent());
      Files.writeString(report, Math.round((double) ticks / TICKS_PER_SECOND) + "\n");
    } catch (IOException | RuntimeException e) {
      System.err.println("Cannot record the CPU time: " + e);
    }
  }

  /** Returns the sum of utime, stime, cutime and cstime, the fields 14 to 17 in proc(5). */
  private static long readTicks() throws IOException {
    String stat = Files.readString(Path.of("/proc/self/stat"));
    // Field 2 is the program's name in parentheses, which may contain spaces.
    String[] fromField3 = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
    return Arrays.stream(fromField3, 11, 15).mapToLong(Long::parseLong).sum();
  }
}

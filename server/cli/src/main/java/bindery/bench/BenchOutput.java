package bindery.bench;

import com.google.errorprone.annotations.FormatMethod;
import java.io.PrintWriter;
import java.util.Locale;
import picocli.CommandLine.Model.CommandSpec;

/** Prints the results of benchmarks, with numbers that are valid JSON in any locale. */
final class BenchOutput {
  private BenchOutput() {}

  @FormatMethod
  static void print(CommandSpec spec, String format, Object... values) {
    PrintWriter out = spec.commandLine().getOut();
    out.printf(Locale.ROOT, format, values);
    out.flush();
  }
}

package bindery.deploy.testbed.process;

import static java.util.stream.Collectors.joining;

import java.lang.reflect.InvocationTargetException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Runs a test's main class, and prints the step in which it fails or times out: {@code StepReporter
 * TIMEOUT CLASS ARGUMENT...}. The timeout is in ISO 8601 format.
 *
 * <p>A step is the chain of test methods on the stack, such as {@code TwoSitesRun.checkBounded:71 >
 * TwoSitesRun.partition:105}. So a test needs no list of steps that could become outdated.
 */
final class StepReporter {
  /** The prefix of the line that names the failed step. */
  static final String FAILED_STEP = "FAILED in step ";

  private static final String TEST_PACKAGE = "bindery.deploy.";

  private static volatile Thread testThread = Thread.currentThread();

  private StepReporter() {}

  public static void main(String[] arguments) throws Exception {
    Duration timeout = Duration.parse(arguments[0]);
    Class<?> program = Class.forName(arguments[1]);
    String[] programArguments = Arrays.copyOfRange(arguments, 2, arguments.length);
    FutureTask<Object> test = new FutureTask<>(() -> runMain(program, programArguments));
    testThread = new Thread(test, program.getSimpleName());
    testThread.start();
    try {
      test.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
      System.exit(0);
    } catch (TimeoutException e) {
      System.out.println(FAILED_STEP + currentStep() + ": timed out after " + timeout);
    } catch (ExecutionException e) {
      Throwable wrapper = e.getCause() instanceof InvocationTargetException call ? call : e;
      Throwable cause = Objects.requireNonNullElse(wrapper.getCause(), wrapper);
      cause.printStackTrace(System.out);
      String summary = cause.toString().strip().replaceAll("\\s+", " ");
      System.out.println(FAILED_STEP + step(cause.getStackTrace()) + ": " + summary);
    }
    System.exit(1);
  }

  private static Object runMain(Class<?> program, String[] arguments)
      throws ReflectiveOperationException {
    var main = program.getMethod("main", String[].class);
    main.setAccessible(true); // the test classes are not public
    return main.invoke(null, (Object) arguments);
  }

  /** Returns the step that the test's main thread is in. Any thread may call this. */
  static String currentStep() {
    return step(testThread.getStackTrace());
  }

  private static String step(StackTraceElement[] stack) {
    List<StackTraceElement> outermostFirst = new ArrayList<>(List.of(stack));
    Collections.reverse(outermostFirst);
    return outermostFirst.stream()
        .filter(frame -> frame.getClassName().startsWith(TEST_PACKAGE))
        .filter(frame -> !frame.getClassName().equals(StepReporter.class.getName()))
        .filter(frame -> frame.getLineNumber() > 0) // not the generated class of a lambda
        .map(StepReporter::describe)
        .collect(joining(" > "));
  }

  private static String describe(StackTraceElement frame) {
    String type = frame.getClassName().replaceFirst(".*[.$]", "");
    String method = frame.getMethodName().replaceFirst("lambda\\$(\\w+)\\$.*", "$1");
    return type + "." + method + ":" + frame.getLineNumber();
  }
}

package bindery;

import net.jqwik.api.lifecycle.AroundPropertyHook;
import net.jqwik.api.lifecycle.PropagationMode;
import net.jqwik.api.lifecycle.PropertyExecutionResult;
import net.jqwik.api.lifecycle.PropertyExecutor;
import net.jqwik.api.lifecycle.PropertyLifecycleContext;

/**
 * Scales the number of generated test cases by the system property {@code cases.percent}. The
 * default is 100, and {@code deploy/test} and {@code deploy/verify} lower it.
 *
 * <p>As a hook, this class scales the tries of every jqwik property. A test with its own generator
 * calls {@link #count}.
 */
public final class GeneratedCases implements AroundPropertyHook {
  private static final int PERCENT = Integer.parseInt(System.getProperty("cases.percent", "100"));
  private static final int JQWIK_DEFAULT_TRIES = 1_000;

  /** Returns how many cases to run, given their number in a full run. The result is at least 1. */
  public static int count(int full) {
    return Math.max(1, (int) Math.ceil((double) full * PERCENT / 100));
  }

  @Override
  public PropagationMode propagateTo() {
    return PropagationMode.ALL_DESCENDANTS;
  }

  @Override
  public PropertyExecutionResult aroundProperty(
      PropertyLifecycleContext context, PropertyExecutor property) {
    context.attributes().setTries(count(context.attributes().tries().orElse(JQWIK_DEFAULT_TRIES)));
    return property.execute();
  }
}

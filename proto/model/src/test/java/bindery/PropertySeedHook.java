package bindery;

import net.jqwik.api.lifecycle.AroundPropertyHook;
import net.jqwik.api.lifecycle.PropagationMode;
import net.jqwik.api.lifecycle.PropertyExecutionResult;
import net.jqwik.api.lifecycle.PropertyExecutor;
import net.jqwik.api.lifecycle.PropertyLifecycleContext;

/**
 * Gives every jqwik property the same seed, so that a build tests the same cases on every machine.
 * The system property {@code property.seed} selects other cases.
 */
public final class PropertySeedHook implements AroundPropertyHook {
  static final String SEED = System.getProperty("property.seed", "5460");

  @Override
  public PropagationMode propagateTo() {
    return PropagationMode.ALL_DESCENDANTS;
  }

  @Override
  public PropertyExecutionResult aroundProperty(
      PropertyLifecycleContext context, PropertyExecutor property) {
    context.attributes().setSeed(SEED);
    return property.execute();
  }
}

package bindery;

import static org.assertj.core.api.Assertions.assertThat;

import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.lifecycle.AddLifecycleHook;
import net.jqwik.api.lifecycle.AroundPropertyHook;
import net.jqwik.api.lifecycle.PropertyExecutionResult;
import net.jqwik.api.lifecycle.PropertyExecutor;
import net.jqwik.api.lifecycle.PropertyLifecycleContext;

/** Tests that jqwik finds the hook and uses its seed. */
final class PropertySeedHookTest {
  /** Checks the seed that jqwik reports for a property. */
  static final class SeedCheck implements AroundPropertyHook {
    @Override
    public PropertyExecutionResult aroundProperty(
        PropertyLifecycleContext context, PropertyExecutor property) {
      PropertyExecutionResult result = property.execute();
      assertThat(result.seed()).contains(PropertySeedHook.SEED);
      return result;
    }
  }

  @Property(tries = 2)
  @AddLifecycleHook(SeedCheck.class)
  void property_withoutOwnSeed_usesBuildSeed(@ForAll long unused) {}
}

package dev.koi.testkit;

import net.jqwik.api.lifecycle.AroundPropertyHook;
import net.jqwik.api.lifecycle.PropagationMode;
import net.jqwik.api.lifecycle.PropertyExecutionResult;
import net.jqwik.api.lifecycle.PropertyExecutor;
import net.jqwik.api.lifecycle.PropertyLifecycleContext;

/**
 * Gives every property test without a seed of its own the seed {@code -Dkoi.seed} (default 1), so
 * that a commit always gets the same result. jqwik has no setting for this.
 */
public final class FixedSeedHook implements AroundPropertyHook {

  /** Called by jqwik's service loader. */
  public FixedSeedHook() {}

  @Override
  public PropagationMode propagateTo() {
    return PropagationMode.ALL_DESCENDANTS;
  }

  @Override
  public PropertyExecutionResult aroundProperty(
      PropertyLifecycleContext context, PropertyExecutor property) throws Throwable {
    if (context.attributes().seed().isEmpty()) {
      context.attributes().setSeed(System.getProperty("koi.seed", "1"));
    }
    return property.execute();
  }
}

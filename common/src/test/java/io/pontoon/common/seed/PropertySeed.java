package io.pontoon.common.seed;

import net.jqwik.api.lifecycle.AroundPropertyHook;
import net.jqwik.api.lifecycle.PropagationMode;
import net.jqwik.api.lifecycle.PropertyExecutionResult;
import net.jqwik.api.lifecycle.PropertyExecutor;
import net.jqwik.api.lifecycle.PropertyLifecycleContext;

/**
 * Has every property draw its values from the build's seed, which {@code ops/test-seed} makes from
 * the sources: by itself jqwik draws others in each run, and a build could fail on a change that is
 * not to blame. Holds for the properties of all modules.
 */
public final class PropertySeed implements AroundPropertyHook {
  private static final int DEFAULT_TRIES = 1_000;

  /** The share of their tries that the expensive model tests, named {@code *Properties}, run. */
  private static final int PERCENT = Integer.getInteger("properties.percent", 100);

  @Override
  public PropagationMode propagateTo() {
    return PropagationMode.ALL_DESCENDANTS;
  }

  @Override
  public PropertyExecutionResult aroundProperty(
      PropertyLifecycleContext context, PropertyExecutor property) {
    if (context.attributes().seed().isEmpty()) {
      context.attributes().setSeed(Long.toString(Long.getLong("test.seed", 1)));
    }
    if (context.containerClass().getSimpleName().endsWith("Properties")) {
      int tries = context.attributes().tries().orElse(DEFAULT_TRIES);
      context.attributes().setTries(Math.ceilDiv(tries * PERCENT, 100));
    }
    return property.execute();
  }
}

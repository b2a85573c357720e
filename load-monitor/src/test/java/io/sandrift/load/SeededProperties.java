package io.sandrift.load;

import net.jqwik.api.lifecycle.AroundPropertyHook;
import net.jqwik.api.lifecycle.PropagationMode;
import net.jqwik.api.lifecycle.PropertyExecutionResult;
import net.jqwik.api.lifecycle.PropertyExecutor;
import net.jqwik.api.lifecycle.PropertyLifecycleContext;

/** Gives each property its {@link Seeds}. jqwik finds this class as a service, in every module. */
public final class SeededProperties implements AroundPropertyHook {

  @Override
  public PropagationMode propagateTo() {
    return PropagationMode.ALL_DESCENDANTS;
  }

  @Override
  public PropertyExecutionResult aroundProperty(
      PropertyLifecycleContext context, PropertyExecutor property) {
    PropertyExecutionResult result = null;
    for (long seed : Seeds.stream(Seeds.testOf(context.containerClass().getName()), 1).toArray()) {
      // jqwik's generator refuses 0, the default.
      context.attributes().setSeed(Long.toString(seed + 1));
      result = property.execute();
      if (result.status() == PropertyExecutionResult.Status.FAILED) {
        return result.mapToFailed(Seeds.failure(seed, result.throwable().orElse(null)));
      }
    }
    return result;
  }
}

package io.pontoon.common.lua.library;

import io.pontoon.common.lua.vm.Census;
import io.pontoon.common.lua.vm.Machine;
import io.pontoon.common.lua.vm.Task;
import io.pontoon.common.lua.vm.Values;

/** {@code pcall}; a subclass decides what becomes of the error. */
public class ProtectedCall extends Task {
  private final Object function;
  private final Object[] values;
  private int errors;
  private Object error;

  public ProtectedCall(Machine machine, Object function, Object[] values) {
    super(machine);
    this.function = function;
    this.values = values;
  }

  /**
   * Returns the results, or calls a handler whose result takes the error's place; {@code count}
   * errors were caught so far.
   */
  protected Object failed(Object caught, int count) {
    return Values.of(false, caught);
  }

  @Override
  protected final Object resume() {
    return errors == 0 ? call(function, values) : failed(error, errors);
  }

  @Override
  protected final Object returned(Object results) {
    return errors == 0
        ? Values.prepend(meter, true, Values.all(results))
        : Values.of(false, Values.first(results));
  }

  @Override
  protected final boolean recover(Object caught) {
    errors++;
    error = caught;
    return true;
  }

  @Override
  protected void traceState(Census census) {
    census.add(function);
    census.add(values);
    census.add(error);
  }
}

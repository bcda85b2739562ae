package io.pontoon.common.lua.vm;

/** A builtin whose result is the first result of another function. */
public final class Forward extends Task {
  private final Object function;
  private final Object[] arguments;

  public Forward(Machine machine, Object function, Object... arguments) {
    super(machine);
    this.function = function;
    this.arguments = arguments;
  }

  @Override
  protected Object resume() {
    return call(function, arguments);
  }

  @Override
  protected Object returned(Object results) {
    return Values.first(results);
  }

  @Override
  protected void traceState(Census census) {
    census.add(function);
    census.add(arguments);
  }
}

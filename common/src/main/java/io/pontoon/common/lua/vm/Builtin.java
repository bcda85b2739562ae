package io.pontoon.common.lua.vm;

/** A function written in Java. */
public final class Builtin extends LuaFunction {
  /** The code of a builtin. It charges the meter for all work that is not constant. */
  @FunctionalInterface
  public interface Body {
    /**
     * Returns the results, or a {@link Task} that will compute them, or {@link Machine#SUSPEND}.
     *
     * @throws LuaError which the script may catch
     */
    Object call(Arguments arguments);
  }

  final Body body;
  private final Object held;

  /** A shared function, which has no state; {@code name} is unique. */
  public Builtin(String name, Body body) {
    super(name);
    this.body = body;
    held = null;
  }

  /** A function of one run; {@code held} is what its body keeps alive. */
  public Builtin(Meter meter, Object held, Body body) {
    super(meter);
    meter.allocate(2 * Meter.OBJECT);
    this.body = body;
    this.held = held;
  }

  @Override
  protected void trace(Census census) {
    census.addBytes(Meter.OBJECT);
    census.add(held);
  }
}

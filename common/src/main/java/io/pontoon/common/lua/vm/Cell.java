package io.pontoon.common.lua.vm;

/** A variable that closures share and that changes. Never a Lua value itself. */
final class Cell extends Traceable {
  Object value;

  Cell(Meter meter, Object value) {
    meter.allocate(Meter.OBJECT);
    this.value = value;
  }

  @Override
  protected void trace(Census census) {
    census.add(value);
  }
}

package io.pontoon.common.lua.vm;

import io.pontoon.common.lua.code.Prototype;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A function written in Lua. */
public final class Closure extends LuaFunction {
  final Chunk chunk;
  final Prototype prototype;

  /** The values of variables that never change, and the {@link Cell}s of the others. */
  final Object[] upvalues;

  Closure(Meter meter, Chunk chunk, Prototype prototype) {
    super(meter);
    this.chunk = chunk;
    this.prototype = prototype;
    int count = prototype.captures().length;
    meter.allocateSlots(count);
    upvalues = count == 0 ? Values.NONE : new Object[count];
  }

  /**
   * Makes these functions shared, provided that none can reach anything that changes; returns
   * whether it did. The run that made them must have ended.
   */
  public static boolean shareAll(Collection<? extends LuaFunction> functions) {
    Map<Long, Closure> reached = new TreeMap<>();
    List<Object> waiting = new ArrayList<>(functions);
    while (!waiting.isEmpty()) {
      Object value = waiting.removeLast();
      if (value instanceof Closure closure && closure.chunk.isShared()) {
        if (reached.put(closure.address(), closure) == null) {
          Collections.addAll(waiting, closure.upvalues);
        }
      } else if (value instanceof Cell || value instanceof LuaObject object && !object.isShared()) {
        return false;
      }
    }
    reached.values().forEach(Closure::markShared);
    return true;
  }

  @Override
  protected void trace(Census census) {
    census.add(chunk);
    census.add(upvalues);
  }
}

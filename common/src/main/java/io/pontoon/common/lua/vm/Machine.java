package io.pontoon.common.lua.vm;

import io.pontoon.common.lua.code.Dialect;
import io.pontoon.common.lua.code.Opcode;
import io.pontoon.common.lua.code.Origin;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;

/**
 * One run of Lua code: its call stack, and the loop that advances the topmost frame. No call of a
 * Lua function is a Java call, so the Java stack stays flat. Owned by one thread.
 */
public final class Machine {
  /** Why {@link #run} has returned. */
  public enum State {
    /** The steps are used up; it can run on. */
    READY,
    /** A builtin waits for {@link #answer} or {@link #raise}. */
    SUSPENDED,
    RETURNED,
    /** Nobody has caught an error. */
    FAILED
  }

  /** From a builtin: the host will give its results later. */
  public static final Object SUSPEND = new Object();

  /** Lua's limits. */
  private static final int DEPTH_MAX = 20_000;

  private static final int NESTING_MAX = 200;

  private static final int STEPS_PER_CALL = 2;
  private static final int STEPS_PER_ERROR = 400;

  private final Meter meter;
  private final LuaTable stringMetatable;
  private final Dialect dialect;
  private final Object host;
  private final Arguments arguments = new Arguments(this);
  private final List<Object> libraryStates = new ArrayList<>();

  LuaTable globals;
  Activation top;

  /** Null while the main program runs. */
  Coroutine coroutine;

  /** Whether a builtin is running above {@link #top}; it has no frame of its own. */
  private boolean inBuiltin;

  private State state = State.RETURNED;
  private Object outcome;
  private Position failedAt;
  private Census census;
  private int censuses;

  /**
   * {@code host} is whatever the host's own builtins need; it is counted if it is {@link
   * Traceable}.
   */
  public Machine(Meter meter, LuaTable stringMetatable, Dialect dialect, Object host) {
    this.meter = meter;
    this.stringMetatable = stringMetatable;
    this.dialect = dialect;
    this.host = host;
  }

  public Meter meter() {
    return meter;
  }

  public Object host() {
    return host;
  }

  /** In which source is compiled that the program loads while it runs. */
  public Dialect dialect() {
    return dialect;
  }

  /** The running coroutine; null in the main program. */
  public Coroutine coroutine() {
    return coroutine;
  }

  /** This run's only instance of a library's small state, made when it is first asked for. */
  public <T> T libraryState(Class<T> type, Supplier<T> initial) {
    for (Object known : libraryStates) {
      if (type.isInstance(known)) {
        return type.cast(known);
      }
    }
    T made = initial.get();
    libraryStates.add(made);
    return made;
  }

  /** Begins a call with these globals. Any earlier one must have ended. */
  public void start(LuaTable environment, LuaFunction function, Object... values) {
    globals = environment;
    if (function instanceof Closure closure) {
      begin(new Interpreter(this, closure, values, 0, values.length));
    } else {
      begin(new Forward(this, function, values));
    }
  }

  /** Begins work of the host that is counted and sliced like the call before it. */
  public void start(Task task) {
    begin(task);
  }

  private void begin(Activation first) {
    first.depth = 1;
    first.nativeDepth = 1;
    top = first;
    outcome = null;
    state = State.READY;
  }

  /**
   * Runs until the meter shows {@code untilStep} or a little more.
   *
   * @throws MemoryExceeded which ends the run for good
   */
  public State run(long untilStep) {
    while (state == State.READY && meter.steps() < untilStep) {
      meter.pauseAt(untilStep);
      if (meter.isCensusDue()) {
        advanceCensus();
        continue;
      }
      try {
        top.advance();
      } catch (LuaError error) {
        raise(error);
      }
    }
    return state;
  }

  private void advanceCensus() {
    if (census == null) {
      census = new Census(meter, ++censuses);
      census.add(top);
      census.add(host);
      globals.trace(census); // Read-only, yet it may hold tables of this run.
    }
    if (census.advance()) {
      census = null;
    }
  }

  /** The results when it has returned, the error value when it has failed. */
  public Object outcome() {
    return outcome;
  }

  /** The function that raised the uncaught error; if that is a builtin, its caller, or null. */
  public Position failedAt() {
    return failedAt;
  }

  /** Whether the caller of the suspended builtin can see its results. */
  public boolean areResultsUsed() {
    return !(top instanceof Interpreter frame && frame.isCalling() && frame.current().c() == 0);
  }

  /** Has the running or suspended builtin return these results. */
  public void answer(Object results) {
    state = State.READY;
    inBuiltin = false;
    top.receive(results);
  }

  /** Has the running function, or the suspended builtin, fail. */
  public void raise(LuaError error) {
    meter.charge(STEPS_PER_ERROR);
    Object value = error.level == LuaError.NO_POSITION ? error.value : message(error);
    Activation handler = top;
    while (handler != null && !(handler instanceof Task task && task.recover(value))) {
      handler = handler.caller;
    }
    if (handler == null) {
      boolean withoutLua = top instanceof Task && top.caller == null;
      failedAt = withoutLua ? null : position(inBuiltin || top instanceof Task ? 1 : 0);
      outcome = value;
    }
    state = handler == null ? State.FAILED : State.READY;
    inBuiltin = false;
    top = handler;
  }

  private String message(LuaError error) {
    String text = (String) error.value;
    String message =
        position(error.level).prefix()
            + (error.argument == LuaError.NO_ARGUMENT
                ? text
                : blame(error.argument) + " (" + text + ")");
    meter.allocateString(message.length());
    return message;
  }

  /** Lua names a builtin as its caller did, and does not count the receiver of a method. */
  private String blame(int argument) {
    Origin origin =
        (inBuiltin ? top : top.caller) instanceof Interpreter caller ? caller.callee() : null;
    String name = origin == null ? "?" : origin.name();
    int number = origin != null && origin.isMethod() ? argument - 1 : argument;
    return number == 0 && argument == 1
        ? "calling '" + name + "' on bad self"
        : "bad argument #" + number + " to '" + name + "'";
  }

  /** Level 0 is the running function. Frames that tail calls have replaced count, too. */
  private Position position(int level) {
    if (inBuiltin && level == 0) {
      return Position.BUILTIN;
    }
    long left = inBuiltin ? level - 1 : level;
    for (Activation frame = top;
        left >= 0 && frame != null && !(frame instanceof Coroutine.Base);
        frame = frame.caller) {
      if (left == 0) {
        return frame instanceof Interpreter lua ? lua.position() : Position.BUILTIN;
      }
      left -= frame instanceof Interpreter lua ? 1 + lua.tailCalls : 1;
      meter.charge(1);
    }
    return Position.UNKNOWN;
  }

  /** Begins a call from the topmost frame, which receives the results, at once or later. */
  void call(Object function, Object[] values, int offset, int count) {
    meter.charge(STEPS_PER_CALL);
    if (function instanceof Builtin builtin) {
      callBuiltin(builtin, arguments.reset(values, offset, count));
    } else if (function instanceof Closure closure) {
      enter(new Interpreter(this, closure, values, offset, count));
    } else if (metamethod(function, "__call") instanceof LuaFunction handler) {
      call(
          handler,
          Values.prepend(meter, function, Arrays.copyOfRange(values, offset, offset + count)),
          0,
          count + 1);
    } else {
      throw LuaError.ofType(
          "call",
          function,
          top instanceof Interpreter frame && frame.isCalling() ? frame.callee() : null);
    }
  }

  private void callBuiltin(Builtin builtin, Arguments given) {
    inBuiltin = true;
    Object results = builtin.body.call(given);
    if (results == SUSPEND) {
      state = State.SUSPENDED;
      meter.pauseAt(0);
      return;
    }
    inBuiltin = false;
    if (results instanceof Task task) {
      push(task);
    } else {
      top.receive(results);
    }
  }

  private void enter(Interpreter callee) {
    if (top instanceof Interpreter replaced && replaced.current().opcode() == Opcode.TAIL_CALL) {
      callee.caller = replaced.caller;
      callee.depth = replaced.depth;
      callee.nativeDepth = replaced.nativeDepth;
      callee.tailCalls = replaced.tailCalls + 1;
      top = callee;
    } else {
      push(callee);
    }
  }

  private void push(Activation callee) {
    callee.caller = top;
    callee.depth = top.depth + 1;
    callee.nativeDepth =
        top.nativeDepth + (top instanceof Interpreter frame && frame.isCalling() ? 0 : 1);
    if (callee.depth >= DEPTH_MAX) {
      throw LuaError.ofOperation("stack overflow");
    }
    if (nesting(callee) >= NESTING_MAX) {
      throw LuaError.ofOperation("C stack overflow");
    }
    top = callee;
  }

  /** The native calls below a frame of the running coroutine, with those of its resumers. */
  int nesting(Activation frame) {
    return frame.nativeDepth + (coroutine == null ? 0 : coroutine.nesting);
  }

  /** Ends the topmost frame. */
  void leave(Object results) {
    if (top.caller == null) {
      top = null;
      outcome = results;
      state = State.RETURNED;
    } else {
      switchTo(top.caller, results);
    }
  }

  void switchTo(Activation frame, Object results) {
    top = frame;
    frame.receive(results);
  }

  /** Null when the value has none. */
  public LuaTable metatable(Object value) {
    if (value instanceof LuaTable table) {
      return table.metatable();
    }
    return value instanceof String ? stringMetatable : null;
  }

  /** A field of the value's metatable, or nil. */
  public Object metamethod(Object value, String event) {
    LuaTable metatable = metatable(value);
    return metatable == null ? null : metatable.get(event);
  }
}

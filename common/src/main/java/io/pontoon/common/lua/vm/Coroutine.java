package io.pontoon.common.lua.vm;

/**
 * A coroutine: a chain of frames that lies on top of its resumer's while it runs, and is kept here
 * while it does not.
 */
public final class Coroutine extends LuaObject {
  private final Base base;

  /** The frame that takes the values of the next resume; null unless suspended. */
  private Activation top;

  private boolean dead;

  /** The native calls and resumes below it, while it runs. */
  int nesting;

  public Coroutine(Machine machine, Closure body) {
    super(machine.meter());
    base = new Base(machine, body);
    top = base;
  }

  @Override
  public String type() {
    return "thread";
  }

  /** As {@code coroutine.status} says it. */
  public String status() {
    if (dead) {
      return "dead";
    }
    if (top != null) {
      return "suspended";
    }
    return base.machine.coroutine == this ? "running" : "normal";
  }

  /**
   * The work of {@code coroutine.resume}.
   *
   * @param wrapped as for {@code coroutine.wrap}: no status precedes the results, and errors
   *     propagate
   */
  public Task resume(Object[] values, boolean wrapped) {
    return new Resume(values, wrapped);
  }

  /** The work of {@code coroutine.yield}. */
  public static Task suspend(Machine machine, Object[] values) {
    return new Yield(machine, values);
  }

  @Override
  protected void trace(Census census) {
    census.add(top);
  }

  /**
   * The lowest frame of a coroutine. It receives the first arguments, and later the body's results.
   */
  static final class Base extends Task {
    private Closure body;

    Base(Machine machine, Closure body) {
      super(machine);
      this.body = body;
    }

    @Override
    protected Object resume() {
      throw new IllegalStateException("a coroutine begins by receiving its arguments");
    }

    @Override
    protected Object returned(Object values) {
      Closure function = body;
      body = null;
      return function == null ? values : call(function, Values.all(values));
    }

    @Override
    protected void traceState(Census census) {
      census.add(body);
    }
  }

  private final class Resume extends Task {
    private final Object[] values;
    private final boolean wrapped;
    private final Coroutine resumer;
    private boolean inside;
    private boolean failed;
    private Object failure;

    Resume(Object[] values, boolean wrapped) {
      super(base.machine);
      this.values = values;
      this.wrapped = wrapped;
      resumer = machine.coroutine;
    }

    @Override
    protected Object resume() {
      if (failed) {
        return fail(failure);
      }
      if (top == null) {
        return fail("cannot resume " + status() + " coroutine");
      }
      nesting = machine.nesting(this);
      base.caller = this;
      machine.coroutine = Coroutine.this;
      machine.switchTo(top, values);
      top = null;
      inside = true;
      return PENDING;
    }

    @Override
    protected Object returned(Object results) {
      comeBack();
      return wrapped ? results : Values.prepend(meter, true, Values.all(results));
    }

    @Override
    protected boolean recover(Object error) {
      if (!inside) {
        return false;
      }
      comeBack();
      failed = true;
      failure = error;
      return true;
    }

    private void comeBack() {
      inside = false;
      dead = top == null;
      base.caller = null;
      machine.coroutine = resumer;
    }

    private Object fail(Object error) {
      if (!wrapped) {
        return Values.of(false, error);
      }
      throw Values.isText(error)
          ? LuaError.ofLibrary(Values.toText(meter, error))
          : LuaError.ofValue(error);
    }

    @Override
    protected void traceState(Census census) {
      census.add(Coroutine.this);
      census.add(values);
      census.add(failure);
    }
  }

  private static final class Yield extends Task {
    private final Object[] values;

    Yield(Machine machine, Object[] values) {
      super(machine);
      this.values = values;
    }

    @Override
    protected Object resume() {
      Coroutine running = machine.coroutine;
      if (running == null || nativeDepth > 1) {
        throw LuaError.ofOperation("attempt to yield across metamethod/C-call boundary");
      }
      running.top = this;
      machine.switchTo(running.base.caller, values);
      running.base.caller = null;
      return PENDING;
    }

    @Override
    protected void traceState(Census census) {
      census.add(values);
    }
  }
}

package io.pontoon.common.lua.vm;

/**
 * The frame of a builtin that calls Lua functions or may take long. It keeps its progress in
 * fields, and the machine resumes it until it has results. The run can pause between any two
 * pieces.
 */
public abstract class Task extends Activation {
  /** From {@link #resume}: there are no results yet. */
  protected static final Object PENDING = new Object();

  private static final int STEPS_PER_PIECE = 3;

  protected final Machine machine;
  protected final Meter meter;
  private Object received = PENDING;

  protected Task(Machine machine) {
    this.machine = machine;
    meter = machine.meter();
    meter.allocate(2 * Meter.OBJECT);
  }

  /** Does a small piece of the work; returns the results, or {@link #PENDING} to be resumed. */
  protected abstract Object resume();

  /**
   * Runs in place of {@link #resume} when a {@link #call} has returned. By default its results are
   * the task's.
   */
  protected Object returned(Object results) {
    return results;
  }

  /** Is offered an error raised in or above this frame; if it returns true, the task is resumed. */
  protected boolean recover(Object error) {
    return false;
  }

  /** Reports what the task keeps alive. */
  protected abstract void traceState(Census census);

  /** Begins a call; the task must return the result of this method at once. */
  protected final Object call(Object function, Object... arguments) {
    machine.call(function, arguments, 0, arguments.length);
    return PENDING;
  }

  @Override
  final void advance() {
    do {
      meter.charge(STEPS_PER_PIECE);
      Object answer = received;
      received = PENDING;
      Object results = answer == PENDING ? resume() : returned(answer);
      if (results != PENDING) {
        machine.leave(results);
      }
    } while (machine.top == this && !meter.mustPause());
  }

  @Override
  final void receive(Object results) {
    received = results;
  }

  @Override
  protected final void trace(Census census) {
    census.add(caller);
    census.add(received);
    traceState(census);
  }
}

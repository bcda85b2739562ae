package io.pontoon.common.lua.vm;

/** A frame of the call stack: a call that has begun and not yet returned. */
abstract class Activation extends Traceable {
  Activation caller;

  /** The number of frames below it in its coroutine. */
  int depth;

  /**
   * How many of those calls would be on the C stack in Lua: callbacks, metamethods and iterators.
   * Lua limits them, and lets no coroutine yield across one.
   */
  int nativeDepth;

  /** Runs until it calls, returns or must pause. */
  abstract void advance();

  /** Takes the results of the call that it made. */
  abstract void receive(Object results);
}

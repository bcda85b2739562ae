package io.pontoon.common.lua.vm;

/** What holds memory of a run. */
public abstract class Traceable {
  /** Reports its own bytes and all that it refers to. */
  protected abstract void trace(Census census);
}

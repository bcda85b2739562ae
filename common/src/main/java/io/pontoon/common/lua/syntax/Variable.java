package io.pontoon.common.lua.syntax;

/** One declaration of a local variable, and what the whole chunk does with it. */
public final class Variable {
  private final String name;
  private final int slot;
  boolean reassigned;
  boolean captured;
  Expression initializer;

  /** The variable of the same name that it hides, or null. */
  Variable shadowed;

  Variable(String name, int slot) {
    this.name = name;
    this.slot = slot;
  }

  public String name() {
    return name;
  }

  /** How many variables of its function are in scope where it is declared. */
  public int slot() {
    return slot;
  }

  /** Whether closures must share it. One that never changes can be copied into each of them. */
  public boolean isShared() {
    return reassigned && captured;
  }

  /** Whether an assignment anywhere changes it. */
  public boolean isReassigned() {
    return reassigned;
  }

  /** The expression whose value it holds all its life; null when there is no such expression. */
  public Expression definition() {
    return reassigned ? null : initializer;
  }
}

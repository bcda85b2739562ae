package io.pontoon.router.scatter;

/** Runs an action when it has itself been run so many times. Owned by one loop. */
public final class Countdown implements Runnable {
  private final Runnable action;
  private int left;

  /** {@code times}: at least 1. */
  public Countdown(int times, Runnable action) {
    this.left = times;
    this.action = action;
  }

  /** It must be run once more. */
  void add() {
    left++;
  }

  @Override
  public void run() {
    if (--left == 0) {
      action.run();
    }
  }
}

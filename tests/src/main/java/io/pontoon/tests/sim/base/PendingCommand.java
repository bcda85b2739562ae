package io.pontoon.tests.sim.base;

import java.util.ArrayList;
import java.util.List;

/** A command on its way, and what is to be remembered of what becomes of it. */
public abstract class PendingCommand {
  private String[] words;
  private Runnable whenAnswered = () -> {};
  private long sentAt;

  public PendingCommand(String... words) {
    this.words = words;
  }

  public final String[] words() {
    return words;
  }

  /** The world's time at which its client sent it. */
  public final long sentAt() {
    return sentAt;
  }

  public final void sentAt(long time) {
    sentAt = time;
  }

  /** These words stand before the others. */
  public final void says(List<String> before) {
    List<String> all = new ArrayList<>(before);
    all.addAll(List.of(words));
    words = all.toArray(String[]::new);
  }

  /** Does this too when the command has been carried out. */
  public final void whenAnswered(Runnable action) {
    whenAnswered = action;
  }

  public final void wasAnswered() {
    whenAnswered.run();
  }

  /** Just before it is sent: it may have its effect from now on. */
  public abstract void sent();

  public abstract void replied(Reply reply);

  /** No reply will come: nobody knows what became of it. */
  public abstract void lost();

  @Override
  public String toString() {
    return String.join(" ", words);
  }
}

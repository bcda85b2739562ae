package io.pontoon.tests.together;

import io.pontoon.ops.client.Reply;

/**
 * A command, and who wants to know what becomes of it. One of both ends comes to each that was
 * sent.
 */
public abstract class Request {
  private final String[] words;

  Request(String... words) {
    this.words = words.clone();
  }

  public final String[] words() {
    return words.clone();
  }

  /** Just before it is sent: it may have its effect from now on. */
  public abstract void sent();

  /**
   * @throws BrokenPromise when no right cluster says so
   */
  public abstract void replied(Reply reply);

  /** No reply will come: nobody knows what became of it. */
  public abstract void lost();

  @Override
  public String toString() {
    return String.join(" ", words);
  }
}

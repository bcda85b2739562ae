package io.pontoon.router.request;

import io.pontoon.common.env.Randomness;
import io.pontoon.common.resp.Args;
import io.pontoon.router.status.RouterFacts;
import org.jspecify.annotations.NullMarked;

/** The dispatcher of one loop, as a front (RESP, text) and the loop see it. */
@NullMarked
public interface CommandDispatcher {
  /** Builds the dispatcher of a loop, with its handlers. */
  @FunctionalInterface
  interface Factory {
    CommandDispatcher create(RouterLoop loop, RouterFacts facts, Randomness randomness);
  }

  /**
   * Checks and executes one command. Its reply takes the next place in the client's {@link
   * ReplyQueue}. The name and the arguments may be overwritten when this returns. The front must
   * not dispatch while the client {@link BlockedClient#isHeld is held}.
   */
  void dispatch(ClientContext client, byte[] name, int offset, int length, Args args);

  /** Replies with an error to a command whose arguments were not kept. */
  void refuse(ClientContext client, byte[] name, String error);

  /** Ends the client's transaction, watch and write session, when it has left or has sent RESET. */
  void release(ClientContext client);

  /** Applies the start values of CONFIG options, and runs {@code then} after the first attempt. */
  void applyStartOptions(Runnable then);

  /** The groups for commands without keys. */
  int[] groups();

  /** Called at the start of each tick, before batches are sent. */
  void flush();

  /** Bytes of accepted commands that wait in their clients' queues. */
  long queuedBytes();

  /** Called every 100 ms. */
  void onTimer(long now);

  /** Runs {@code action} when no popped element remains to be put back. */
  void whenSettled(Runnable action);

  /** Called when the router stops. */
  void stop();
}

package io.pontoon.tests.together;

import io.pontoon.ops.client.Reply;
import java.util.List;

/** What some clients do with keys that only they use, so that all of it can be judged as one. */
interface SharedTask {
  /** What a client sends in one go, once all that it sent before has ended. */
  List<Request> next(Asker client);

  /** Whether its commands lock all keys, which holds up every other client. */
  default boolean locksAllKeys() {
    return false;
  }

  /** The commands that show what every key ends at, one command a key. */
  List<String[]> last();

  /**
   * What was answered to them, when nothing else happened any more.
   *
   * @throws BrokenPromise when no serial execution explains it
   */
  void judge(List<Reply> ends);
}

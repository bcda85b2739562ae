package io.pontoon.router.cluster.reply;

/** Receives the replies of commands that have waited at their group. */
public interface LateReplies {
  /**
   * A command has its reply, perhaps not for the first time.
   *
   * @param group that has sent it
   * @param id of the command
   * @param from holds the reply; valid until the loop's tick ends
   */
  void onLate(int group, long id, byte[] from, int offset, int length);

  /**
   * A command waits at its group for a transaction.
   *
   * @param again whether it was sent more than once, so that its reply may have been lost already
   */
  void waits(int group, long id, MovedCommand command, boolean again);

  /** How the reply to the command with this ID will be used. */
  ReplyConsumer consumer(long id);

  /** Asks the group for its late replies again, because one could not be fetched. */
  void askAgain(int group);

  /** See {@link NodeSender#keepReplies}. */
  void keepReplies(int group, long session, long batch);
}

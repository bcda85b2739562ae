package io.pontoon.router.message;

import io.pontoon.common.message.Notice;
import io.pontoon.common.message.NoticeBatch;
import io.pontoon.router.cluster.reply.Failure;
import io.pontoon.router.cluster.reply.ReplySink;
import java.util.ArrayDeque;

/**
 * Reads a loop's mailbox at one group: each notice once and in order, whichever leader sends it how
 * often.
 */
final class MailboxReader {
  private static final long POLL_NANOS = 1_000_000_000;

  /** So much is acknowledged without waiting for the timer. */
  private static final long TRIM_BYTES = 1 << 20;

  final int group;

  /** The version of the loop's interest in keys that is on its way to the group, or there. */
  long asked;

  /** What the group has confirmed last. */
  Notice.Following following = new Notice.Following(0, 0);

  private final long mailbox;
  private final Requests requests;
  private final Runnable unreachable;

  /** Received and not yet delivered. Not acknowledged either, so the group's bound holds here. */
  private final ArrayDeque<Notice> waiting = new ArrayDeque<>();

  private long received;
  private long trimmed;
  private long untrimmedBytes;
  private boolean trimming;
  private long connection;
  private long pollAt;
  private boolean polling;
  private boolean missed;
  private boolean dropped;

  /** {@code unreachable} runs whenever the group has not answered within the deadline. */
  MailboxReader(int group, long mailbox, Requests requests, long now, Runnable unreachable) {
    this.group = group;
    this.mailbox = mailbox;
    this.requests = requests;
    this.pollAt = now;
    this.unreachable = unreachable;
  }

  void receive(NoticeBatch batch) {
    missed |= batch.position() > received;
    long position = batch.position();
    for (byte[] notice : batch.notices()) {
      if (position++ == received) {
        waiting.add(Notice.decode(notice));
        untrimmedBytes += notice.length;
        received++;
      }
    }
  }

  /** The next notice to deliver; null when there is none. */
  Notice peek() {
    return waiting.peek();
  }

  void advance() {
    waiting.remove();
  }

  /** The position behind the last notice that has come. */
  long received() {
    return received;
  }

  /** The position of {@link #peek}. */
  long delivered() {
    return received - waiting.size();
  }

  /** Whether the group has given up the mailbox. */
  boolean isDropped() {
    return dropped;
  }

  /**
   * Tells the leader the position when it is time, or the leader or the connection is a new one.
   */
  void poll(long connectionToLeader, long now) {
    if (untrimmedBytes >= TRIM_BYTES) {
      trim();
    }
    if (polling || !missed && connectionToLeader == connection && now - pollAt < 0) {
      return;
    }
    long position = received;
    int again = missed ? 1 : 0;
    polling = true;
    missed = false;
    connection = connectionToLeader;
    pollAt = now + POLL_NANOS;
    ReplySink sink =
        Requests.sink(
            end -> {
              polling = false;
              dropped |= end < position;
              missed = end > received;
            },
            error -> {
              polling = false;
              if (error.is(Failure.Kind.SLOTS_MOVED)) {
                pollAt = now;
              } else {
                unreachable.run();
              }
            });
    requests.toGroup(group, "read_mailbox", sink, mailbox, position, again);
  }

  /** Lets the group free what was delivered. */
  void trim() {
    long position = delivered();
    if (!trimming && position > trimmed) {
      trimming = true;
      untrimmedBytes = 0;
      ReplySink sink =
          Requests.sink(
              ok -> {
                trimming = false;
                trimmed = position;
              },
              error -> trimming = false);
      requests.toGroup(group, "trim_mailbox", sink, mailbox, position);
    }
  }
}

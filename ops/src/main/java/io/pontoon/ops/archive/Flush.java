package io.pontoon.ops.archive;

import io.pontoon.common.protocol.archive.Cut;
import io.pontoon.common.protocol.archive.LogMark;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The point just before a FLUSHALL, FLUSHDB or SWAPDB.
 *
 * @param id the argument of {@code --before-flush}
 * @param cut each group's last log entry before the one that executes the flush
 * @param loop with {@code number}, identifies the flush's transaction, which a restore must not
 *     commit; both are 0 without a transaction
 * @param offset without a transaction: where the command begins in the only group's next entry
 */
@NullMarked
public record Flush(String id, String command, Cut cut, long loop, long number, int offset) {
  /**
   * A transaction that contains a flush. It is tracked until the logs have been read up to a cut
   * after its commit.
   *
   * @param groups all participating groups
   * @param prepared the groups whose part was seen
   * @param beforeCommit the entry before the commit, for each group whose commit was seen
   */
  public record Pending(
      long loop,
      long number,
      String command,
      long time,
      List<Integer> groups,
      List<Integer> prepared,
      List<LogMark> beforeCommit) {}
}

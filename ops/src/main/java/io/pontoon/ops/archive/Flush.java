package io.pontoon.ops.archive;

import io.pontoon.common.protocol.archive.Cut;
import io.pontoon.common.protocol.archive.LogMark;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * The point just before a FLUSHALL, FLUSHDB or SWAPDB.
 *
 * @param id the argument of {@code --before-flush}
 * @param cut the last entries before the one that executes it
 * @param loop with {@code number}, the transaction that must not be committed; both 0 if none
 * @param offset without a transaction: where the command begins in the only group's next entry
 */
@NullMarked
public record Flush(String id, String command, Cut cut, long loop, long number, int offset) {
  /**
   * A transaction with a flush, until the logs have been read to a cut after its commit.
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

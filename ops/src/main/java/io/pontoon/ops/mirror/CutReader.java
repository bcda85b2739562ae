package io.pontoon.ops.mirror;

import io.pontoon.common.rdb.RdbWriter;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Reads some of a mirror's keys as of its last committed batch, to compare a follower with them.
 * The keys are written as in {@link MirrorState#dump}. All methods require {@link
 * MirrorState#isAtCut}, and must be called on the replay thread.
 */
@NullMarked
public interface CutReader {
  /** Names the field that tells a client where to continue after a page of keys. */
  String NEXT = "pontoon-next";

  /**
   * Writes about {@code count} keys. Batches may pass between calls: as with SCAN, a key that
   * exists throughout is written at least once, unless the prefix rules change its slot.
   *
   * @param cursor 0 at first, then the result of the previous call
   * @return the next cursor, or 0 at the end
   */
  long scan(long cursor, int count, RdbWriter to) throws IOException;

  /** Writes those of these keys that exist. */
  void dumpKeys(int database, List<byte[]> keys, RdbWriter to) throws IOException;

  /** Writes only the function libraries. */
  void dumpFunctions(RdbWriter to) throws IOException;

  /** Tells for each key whether a follower should have it. */
  List<Boolean> hasKeys(int database, List<byte[]> keys) throws IOException;
}

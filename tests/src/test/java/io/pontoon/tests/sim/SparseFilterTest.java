package io.pontoon.tests.sim;

import io.pontoon.common.config.NodeConfig;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A Bloom filter with a long run of absent pages goes to another group. */
@Tag("integration")
final class SparseFilterTest extends Scenario {
  /**
   * The size of a BF.LOADCHUNK chunk. Three of them exceed 256 KiB, so that the filter is sent to
   * the other group in pieces.
   */
  private static final int CHUNK = 100_000;

  /**
   * The filter spans about 54,000 page numbers but stores only 293 pages, so the second piece of
   * its transfer is empty.
   */
  @ParameterizedTest
  @CsvSource({"RENAME,+OK", "COPY,:1"})
  void aPieceWithoutPagesDoesNotStopTheTransfer(String command, String reply) {
    start(1, config -> config.with(NodeConfig.WAL_MAX_RECORD_BYTES, 4L << 20));
    String from = key(1);
    String to = key(2);
    check("BF.RESERVE " + from + " 0.01 40000000", "+OK");
    for (int end = CHUNK; end <= 3 * CHUNK; end += CHUNK) {
      check("BF.LOADCHUNK " + from + " " + (1 + end) + " " + "x".repeat(CHUNK), "+OK");
    }

    check(command + " " + from + " " + to, reply);

    check("EXISTS " + to, ":1");
  }
}

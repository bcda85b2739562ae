package io.pontoon.router.scatter;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.topology.GroupInfo;
import io.pontoon.router.cluster.reply.ReplyComposer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class ScanCursorTest {
  private static final int[] GROUPS = {2, 3, 7};
  private static final long OWN = 42L << 18;

  private static ScanCursor scan(int[] groups, int version, String line) {
    List<byte[]> words =
        Arrays.stream(line.split(" ", -1))
            .map(word -> word.getBytes(StandardCharsets.US_ASCII))
            .toList();
    return ScanCursor.of(Args.of(words), groups, version);
  }

  private static ScanCursor scan(String line) {
    return scan(GROUPS, 6, line);
  }

  private static byte[] reply(long next, String... keys) {
    RespWriter writer = new RespWriter(64);
    writer.array(2);
    writer.bulk(Long.toString(next));
    writer.array(keys.length);
    Arrays.stream(keys).forEach(writer::bulk);
    return writer.toBytes();
  }

  /** The cursor, then the keys. */
  private static List<String> page(ScanCursor cursor, byte[]... replies) {
    ReplyComposer writer = new ReplyComposer(new RespWriter(64));
    cursor.write(List.of(replies), writer);
    return new String(writer.toBytes(), StandardCharsets.US_ASCII)
        .lines()
        .filter(line -> !line.matches("[*$].*"))
        .toList();
  }

  private static void assertAsks(ScanCursor cursor, long own, int... groups) {
    assertArrayEquals(groups, cursor.groups());
    assertEquals(Long.toString(own), cursor.argsForGroups().text(0));
  }

  @Test
  void oneGroupFollowsTheOther() {
    ScanCursor first = scan("0");
    assertAsks(first, 0, 2, 3, 7);
    List<String> page = page(first, reply(0, "a"), reply(OWN, "b"), reply(0, "c"));
    assertEquals(List.of("a", "b"), page.subList(1, page.size()));
    ScanCursor within = scan(page.getFirst());
    assertAsks(within, OWN, 3);
    ScanCursor last = scan(page(within, reply(0)).getFirst());
    assertAsks(last, 0, 7);
    assertEquals(List.of("0", "c"), page(last, reply(0, "c")));
  }

  @Test
  void smallGroupsFillOnePageUpToCount() {
    assertEquals(List.of("0", "a", "b"), page(scan("0"), reply(0, "a"), reply(0), reply(0, "b")));
    assertEquals(List.of("0", "a"), page(scan("0 COUNT 1"), reply(0, "a"), reply(0), reply(0)));
    List<String> full = page(scan("0 COUNT 1"), reply(0, "a"), reply(0), reply(0, "b"));
    assertEquals(2, full.size());
    assertAsks(scan(full.getFirst()), 0, 7);
  }

  @Test
  void theLargestCursorHasFourteenDigits() {
    int[] last = {GroupInfo.ID_MAX};
    long own = (1L << 48) - (1 << 18);
    String cursor = page(scan(last, 6, "0"), reply(own)).getFirst();
    assertEquals(14, cursor.length());
    assertAsks(scan(last, 6, cursor), own, last);
  }

  @Test
  void cursorsOfClusterVersion5AreWrittenThereAndReadLater() {
    String cursor = page(scan(GROUPS, 5, "0"), reply(0), reply(42), reply(0)).getFirst();
    assertEquals(Long.toString(3L << 48 | 42), cursor);
    assertAsks(scan(cursor), 42, 3);
  }

  @Test
  void aGroupThatIsGoneIsSkipped() {
    String within = page(scan("0"), reply(OWN), reply(0), reply(0)).getFirst();
    assertAsks(scan(new int[] {3, 7}, 6, within), 0, 3, 7);
  }

  @Test
  void aCursorIsReadAsRedisReadsIt() {
    assertAsks(scan(""), 0, 2, 3, 7);
    assertAsks(scan("-1"), (1L << 48) - 1, 7);
    assertNull(scan("a"));
    assertNull(scan("99999999999999999999999"));
  }
}

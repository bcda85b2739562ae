package io.pontoon.common.command.wire;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * The expected bytes are those that earlier releases wrote. They must not change, because sessions
 * and snapshots store them.
 */
class SignalTest {
  private static final byte[] NIL = ascii("_\r\n");

  private static final List<Row> TABLE =
      List.of(
          marker("01 3fff", new Signal.Moved(16_383)),
          marker("01 ffff", new Signal.Moved(Signal.Moved.FOLLOWS)),
          marker("02 00000000000003e8 5f0d0a", new Signal.Blocked(1000, null, NIL)),
          marker("03", new Signal.Resend()),
          marker("03 0000000000000007", new Signal.Resend(7)),
          marker("04", new Signal.Cancelled()),
          marker("1e6b", new Signal.PushProposed(new byte[] {'k'})),
          marker("13", new Signal.Copying()),
          marker("1f", new Signal.TokenReturned()),
          marker(
              "05 0000000000000001 00000002 6162 5f0d0a", new Signal.Blocked(1, ascii("ab"), NIL)),
          marker("06 0000000000000009", new Signal.LockWait(9)),
          marker("07", new Signal.NeedsOrder()),
          marker("08 00", Refusal.LOCKED),
          marker("08 01", Refusal.CHANGED),
          marker("08 02", Refusal.MOVED),
          marker("08 03", Refusal.ENDED),
          marker("10 00", ScriptRefusal.NO_SOURCE),
          marker("10 01", ScriptRefusal.LOCKED),
          marker("10 02", ScriptRefusal.NOT_LOCAL),
          marker("10 03", ScriptRefusal.OVER_BUDGET),
          marker("10 04", ScriptRefusal.DENIED),
          marker("10 05", ScriptRefusal.TOO_LONG),
          marker("11 00000020", new Signal.Publishes(32)),
          marker("12 0000000000000003 0000000000000001", new Signal.WatchesFailed(List.of(3L, 1L))),
          marker("18", new Signal.NotTried()),
          marker("19", new Signal.Changed()),
          marker("1a 6162", new Signal.NeedsOtherKeys(ascii("ab"))),
          marker(
              "1d 0000000000000005 01000000 01 00", new Signal.InPieces(5, 1 << 24, true, false)),
          error(
              "ERR TSDB: the key has compaction rules; send the command outside MULTI and CLIENT"
                  + " SESSION",
              new Signal.NeedsOtherKeys()),
          error(
              "ERR the values are larger than 16 MiB together, the most that is gathered from"
                  + " several shard groups; give their keys one hash tag, as in {tag}key",
              new Signal.TooLarge(Signal.TooLarge.VALUES)),
          error(
              "ERR a large hash with fields that expire cannot go to another shard group; give the"
                  + " keys one hash tag, as in {tag}key",
              new Signal.TooLarge(Signal.TooLarge.EXPIRING_FIELDS)));

  private static final List<byte[]> PLAIN =
      Stream.of("", "+OK\r\n", ":1\r\n", "_\r\n", "$1\r\n\1\r\n", "*-1\r\n", "-ERR TSDB: no\r\n")
          .map(SignalTest::ascii)
          .toList();

  private record Row(String bytes, Signal signal) {}

  @Test
  void everyRowIsEncodedAndDecoded() {
    for (Row row : TABLE) {
      byte[] bytes = ascii(row.bytes);
      assertArrayEquals(bytes, row.signal.reply(), row::toString);
      Signal decoded = Signal.of(ascii("ab" + row.bytes + "cd"), 2, bytes.length);
      assertEquals(row.signal.getClass(), decoded.getClass());
      assertArrayEquals(bytes, decoded.reply(), row::toString);
    }
  }

  @Test
  void theTableHasEveryMarkerErrorAndSignal() {
    assertEquals(
        Marker.values().length + Marker.ERRORS.size(),
        TABLE.stream()
            .map(row -> row.bytes.startsWith("-") ? row.bytes : row.bytes.substring(0, 1))
            .distinct()
            .count());
    assertEquals(
        Set.of(Signal.class.getPermittedSubclasses()),
        TABLE.stream().map(row -> row.signal.getClass()).collect(Collectors.toSet()));
    List<Signal> signals = TABLE.stream().map(Row::signal).toList();
    assertTrue(signals.containsAll(List.of(Refusal.values())));
    assertTrue(signals.containsAll(List.of(ScriptRefusal.values())));
  }

  @Test
  void aPrefixIsDecodedInFrontOfItsReply() {
    assertEquals(new Signal.Changed(), Signal.of(ascii("\31+OK\r\n")));
    assertEquals(new Signal.Publishes(2), Signal.of(ascii("\21\0\0\0\2ab+OK\r\n")));
  }

  /** The decoder runs while log entries are applied, so an exception would stop every replica. */
  @Test
  void damagedBytesAreDecodedWithoutAnException() {
    for (int first = 0; first < 256; first++) {
      for (int length = 1; length <= 20; length++) {
        for (byte filler : new byte[] {0, 0x7f, -1}) {
          byte[] bytes = new byte[length];
          Arrays.fill(bytes, filler);
          bytes[0] = (byte) first;
          Signal signal = Signal.of(bytes);
          assertTrue(signal == null || signal.reply()[0] == bytes[0]);
        }
      }
    }
  }

  @Test
  void aPlainReplyIsNoSignalAndAllocatesNothing() {
    PLAIN.forEach(reply -> assertNull(Signal.of(reply)));
    ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
    int calls = 10_000;
    long before = threads.getCurrentThreadAllocatedBytes();
    for (int i = 0; i < calls; i++) {
      assertNull(Signal.of(PLAIN.get(i % PLAIN.size())));
    }
    assertEquals(0, (threads.getCurrentThreadAllocatedBytes() - before) / calls);
  }

  private static Row marker(String hex, Signal signal) {
    return new Row(new String(HexFormat.of().parseHex(hex.replace(" ", "")), ISO_8859_1), signal);
  }

  private static Row error(String text, Signal signal) {
    return new Row("-" + text + "\r\n", signal);
  }

  private static byte[] ascii(String text) {
    return text.getBytes(ISO_8859_1);
  }
}

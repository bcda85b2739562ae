package io.pontoon.ops.transfer.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.rdb.RdbException;
import io.pontoon.common.rdb.ValueWriter;
import io.pontoon.ops.client.Reply;
import io.pontoon.ops.transfer.key.Key;
import io.pontoon.ops.transfer.key.ValueSummary;
import io.pontoon.ops.transfer.key.Words;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SourceCommandTest {
  private static SourceCommand parse(String line) {
    return new SourceCommand(Words.of((Object[]) line.split(" ", -1)));
  }

  @ParameterizedTest
  @CsvSource({
    "RESTORE-ASKING k 0 v, RESTORE k 0 v REPLACE",
    "XADD k IDMP p-1 i 1-0 f v, XADD k REPLAY IDMP p-1 i 1-0 f v",
    "XADD k MINID = 1-0 IDMPAUTO p 2-0 f v, XADD k REPLAY MINID = 1-0 IDMPAUTO p 2-0 f v",
    "XADD k NOMKSTREAM MAXLEN = 5 LIMIT 9 1-0 LIMIT 9, XADD k NOMKSTREAM MAXLEN = 5 1-0 LIMIT 9",
    "XADD k IDMP LIMIT i LIMIT 9 MINID = 1 2-0 f v, XADD k REPLAY IDMP LIMIT i MINID = 1 2-0 f v",
    "XTRIM k MINID = 5-0 LIMIT 9 DELREF, XTRIM k MINID = 5-0 DELREF",
    "XTRIM k MAXLEN ~ 5 LIMIT 9, XTRIM k MAXLEN ~ 5 LIMIT 9",
    "JSON.SET k $ [0.1] fpha fp16 NX, JSON.SET k $ [0.0999755859375] NX",
    "JSON.SET k $ [1e9] FPHA FP16, JSON.SET k $ [1e9] FPHA FP16",
    "XADD k 1-0 IDMP v, XADD k 1-0 IDMP v",
    "HPEXPIREAT k 99999999999999999 FIELDS 1 f, HPEXPIREAT k 70368744177663 FIELDS 1 f",
    "HSETEX k FIELDS 1 PXAT 99999999999999999, HSETEX k FIELDS 1 PXAT 99999999999999999"
  })
  void formsThatOnlyReplicasAcceptAreAdapted(String sent, String executed) {
    assertEquals(
        executed, String.join(" ", parse(sent).words().stream().map(Words::shown).toList()));
  }

  /** A command whose last word is a payload without a checksum, as HIMPORT SET replicates it. */
  private static SourceCommand withPayload(String line, String hex, int version) {
    List<byte[]> words = Words.of((Object[]) line.split(" "));
    words.add(payload(hex, version));
    return new SourceCommand(words);
  }

  private static byte[] payload(String hex, int version) {
    return HexFormat.of().parseHex(hex.replace(" ", "") + "%02x00%016x".formatted(version, 0));
  }

  private static ValueSummary summary(byte[] payload) {
    return ValueSummary.of(Reply.of('$', payload), 0);
  }

  @ParameterizedTest
  @CsvSource({
    "1f 01 01 0161 0178, 15, 04 01 0161 0178, false",
    "f1 1d 01 01 0161 0c 0c000000 0200 0001 817802 ff, 17, 04 01 0161 0178, true",
    "f1 00 0178, 17, 00 0178, true",
    "00 0178, 9, 00 0178, false",
    "16 01 0161 0178 ffffffffffffffff, 82, 04 01 0161 0178, false"
  })
  void newerPayloadsAreConverted(String hex, int version, String plain, boolean isMarked) {
    SourceCommand command = withPayload("RESTORE k 0", hex, version);
    byte[] converted = command.words().get(3);

    assertNull(command.unsupported(0));
    assertEquals(isMarked, command.setsNoEvictMark());
    assertTrue(ValueWriter.isSound(converted, 0, converted.length));
    assertTrue(summary(converted).isAlike(summary(payload(plain, 10))));
    assertTrue(summary(converted).isAlike(summary(payload(hex, version))));
  }

  @ParameterizedTest
  @CsvSource({
    "21 00, 17, a Roaring bitmap",
    "f1 22 00, 17, a set with expiring members",
    "17 00, 81, a path hash",
    "40 00, 19, a value of type 64 in format version 19"
  })
  void newerTypesAreNamed(String hex, int version, String name) {
    assertEquals("keys that hold " + name, withPayload("RESTORE k 0", hex, version).unsupported(0));
    assertTrue(summary(payload(hex, version)).isUnsupported());
  }

  @Test
  void newerFunctionPayloadsAreConvertedAndDamagedOnesKept() {
    SourceCommand command = withPayload("FUNCTION RESTORE", "f5 0178", 17);
    byte[] converted = command.words().get(2);
    assertNull(command.unsupported(0));
    assertTrue(ValueWriter.isSound(converted, 0, converted.length));

    byte[] damaged = payload("00 0178", 17);
    damaged[damaged.length - 1] = 1;
    assertSame(damaged, new SourceCommand(Words.of("RESTORE", "k", 0, damaged)).words().get(3));
    assertThrows(RdbException.class, () -> summary(damaged));
  }

  @ParameterizedTest
  @CsvSource({
    "XADD k IDMPAUTO p * f v, true",
    "XADD k KEEPREF IDMP p i MAXLEN 30 * f v, true",
    "XADD k IDMP * * 1-0 * *, false",
    "XADD k * f v, false"
  })
  void aDuplicateThatTheSourceDidNotAddIsIgnored(String line, boolean isIgnored) {
    assertEquals(isIgnored, parse(line).isIgnored());
  }

  @ParameterizedTest
  @CsvSource({
    "MSET a 1 b 2, a|b",
    "XGROUP CREATE s g 0, s",
    "RESTORE-ASKING k 0 v, k",
    "MOVE k 3, k|k in database 3",
    "COPY a b DB 3, a|b|b in database 3"
  })
  void keysAreFound(String line, String keys) {
    assertEquals(keys, String.join("|", parse(line).keys(0).stream().map(Key::toString).toList()));
  }

  @ParameterizedTest
  @CsvSource({
    "GRAPH.DELETE k, 0, true",
    "VADD k VALUES 1 1 e, 0, false",
    "ARSET k 0 v, 0, false",
    "SET k v, 16, true",
    "MOVE k 16, 0, true",
    "SWAPDB 0 16, 0, true",
    "FLUSHALL, 16, false",
    "SET k v, 15, false"
  })
  void whatPontoonCannotHoldIsRecognized(String line, int database, boolean isUnsupported) {
    assertEquals(isUnsupported, parse(line).unsupported(database) != null);
  }

  @ParameterizedTest
  @CsvSource({
    "MOVE k 0, 16, false",
    "COPY a b DB 15, 16, false",
    "SWAPDB 16 3, 0, false",
    "SWAPDB 16 17, 0, true",
    "MOVE k 17, 16, true",
    "MOVE k 16, 0, true",
    "SET k v, 16, true"
  })
  void keysThatLeaveAHighDatabaseCannotBeSkipped(String line, int database, boolean isSkippable) {
    assertEquals(isSkippable, parse(line).isSkippable(database));
  }
}

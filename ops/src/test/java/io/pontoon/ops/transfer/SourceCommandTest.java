package io.pontoon.ops.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;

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
    "XADD k 1-0 IDMP v, XADD k 1-0 IDMP v",
    "HPEXPIREAT k 99999999999999999 FIELDS 1 f, HPEXPIREAT k 70368744177663 FIELDS 1 f",
    "HSETEX k FIELDS 1 PXAT 99999999999999999, HSETEX k FIELDS 1 PXAT 99999999999999999"
  })
  void formsThatOnlyReplicasAcceptAreAdapted(String sent, String executed) {
    assertEquals(
        executed, String.join(" ", parse(sent).words().stream().map(Words::shown).toList()));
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
    "JSON.SET k $ 1, 0, true",
    "VADD k VALUES 1 1 e, 0, true",
    "ARSET k 0 v, 0, true",
    "SET k v, 16, true",
    "MOVE k 16, 0, true",
    "SWAPDB 0 16, 0, true",
    "FLUSHALL, 16, false",
    "SET k v, 15, false"
  })
  void whatPontoonCannotHoldIsRecognized(String line, int database, boolean isUnsupported) {
    assertEquals(isUnsupported, parse(line).unsupported(database) != null);
  }
}

package io.pontoon.router.dispatch;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pontoon.common.command.CommandTable;
import io.pontoon.common.resp.Args;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReadingFormsTest {
  private static final CommandTable TABLE = CommandTable.standard();

  @ParameterizedTest
  @CsvSource({
    "sort k, sort_ro",
    "sort k BY store GET store ALPHA, sort_ro",
    "sort k STORE d, sort",
    "sort k store, sort_ro", // an error in both
    "sort, sort",
    "georadius k 1 2 3 km, georadius_ro",
    "georadius k 1 2 3 km STOREDIST d, georadius",
    "georadiusbymember k m 3 km, georadiusbymember_ro",
    "bitfield k GET u8 0, bitfield",
    "get k, get",
  })
  void whatWritesNothingIsRead(String command, String row) {
    byte[] bytes = command.getBytes(StandardCharsets.US_ASCII);
    String[] words = command.split(" ");
    Args args = new Args();
    args.reset(bytes);
    for (int i = 1, at = words[0].length() + 1; i < words.length; at += words[i++].length() + 1) {
      args.add(at, words[i].length());
    }
    assertEquals(row, new ReadingForms(TABLE).of(TABLE.find(words[0]), args).name());
  }
}

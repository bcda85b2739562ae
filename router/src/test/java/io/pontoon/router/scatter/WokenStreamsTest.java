package io.pontoon.router.scatter;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pontoon.common.command.CommandTable;
import io.pontoon.common.resp.Args;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class WokenStreamsTest {
  @ParameterizedTest
  @CsvSource({
    "a b $ $, a 3-1, b 4-1, 5-1, a b 3-1 4-1",
    "a b $ $, a $, b 4-1, 5-1, a b 5-0 4-1",
    "b a $ $, a $, b $, 5-0, b a $ 4-18446744073709551615",
    "a b a 0 $ $, a a 0 $, b 4-1, 5-1, a b a 0 4-1 $"
  })
  void theSecondReadIncludesTheEntryThatWokeTheCommand(
      String command, String woken, String other, String entryId, String expected) {
    String stream = "$1\r\na\r\n*1\r\n*2\r\n$3\r\n" + entryId + "\r\n*2\r\n$1\r\nf\r\n$1\r\nv\r\n";
    for (String header : List.of("*1\r\n*2\r\n", "%1\r\n")) {
      Args read =
          WokenStreams.read(
              CommandTable.standard().find("xread"),
              xread(command),
              List.of(xread(woken), xread(other)),
              (header + stream).getBytes(US_ASCII));
      assertEquals(words(xread(expected)), words(read));
    }
  }

  private static Args xread(String streams) {
    String line = "BLOCK 0 STREAMS " + streams;
    return Args.of(Stream.of(line.split(" ")).map(word -> word.getBytes(US_ASCII)).toList());
  }

  private static List<String> words(Args args) {
    return IntStream.range(0, args.count()).mapToObj(args::text).toList();
  }
}

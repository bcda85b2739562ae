package io.pontoon.common.link;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import io.pontoon.common.command.CommandTable;
import io.pontoon.common.resp.Args;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which commands the samples of a pipeline may overtake when they are combined. */
final class LinkedCommandsTest {
  private static LinkedCommands.Combined around(String other) {
    List<List<String>> commands =
        Stream.of("ts.add raw 1 1", "ts.add raw 2 1", other, "ts.add raw 3 1", "ts.add raw 4 1")
            .map(line -> List.of(line.split(" ")))
            .toList();
    return LinkedCommands.combine(
        commands.stream().map(words -> CommandTable.standard().find(words.getFirst())).toList(),
        commands.stream()
            .map(words -> Args.of(words.stream().skip(1).map(w -> w.getBytes(US_ASCII)).toList()))
            .toList());
  }

  @ParameterizedTest
  @ValueSource(strings = {"expire raw 60", "pexpire sums 1 NX", "set progress 2", "hget h raw"})
  void samplesOvertakeCommandsThatCannotNotice(String other) {
    assertEquals("{0, 1, 3, 4}", around(other).replaced().toString());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "expire raw 0",
        "expireat raw 1",
        "set raw v",
        "del raw",
        "dump sums",
        "ts.get sums"
      })
  void samplesOvertakeNoCommandThatReadsOrRemovesSeries(String other) {
    assertNull(around(other));
  }
}

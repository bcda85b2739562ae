package io.pontoon.ops.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.option.ConfigOption;
import io.pontoon.common.rdb.ModuleType;
import io.pontoon.ops.transfer.command.Defaults;
import io.pontoon.ops.transfer.command.Replay;
import io.pontoon.ops.transfer.command.SourceCommand;
import io.pontoon.ops.transfer.key.Messages;
import io.pontoon.ops.transfer.key.TransferReport;
import io.pontoon.ops.transfer.key.Words;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Every write of the command table says how it is imported. */
class ReplayTest {
  private static final Map<String, String> STANDARD =
      Arrays.stream(Replay.values())
          .flatMap(replay -> replay.defaults().stream())
          .collect(Collectors.toMap(name -> name, name -> ConfigOption.find(name).defaultValue()));

  private static final Defaults SAME = defaults(STANDARD);

  private final List<String> lines = new ArrayList<>();

  private static Defaults defaults(Map<String, String> atSource) {
    return new Defaults(
        List.of(new Defaults.Values(STANDARD, false), new Defaults.Values(atSource, false)),
        new Defaults.Values(STANDARD, false));
  }

  private static SourceCommand command(String line) {
    return new SourceCommand(Words.of((Object[]) line.split(" ", -1)));
  }

  private StaleKeys after(String line, Defaults defaults) {
    StaleKeys stale = new StaleKeys(defaults, new Messages(lines::add, new TransferReport()));
    stale.received(command(line));
    return stale;
  }

  private static List<CommandSpec> writes() {
    return CommandTable.standard().rows().stream()
        .filter(row -> row.isWrite() && !row.isInternal())
        .toList();
  }

  private static String name(CommandSpec row) {
    return row.name().replaceFirst("\\|.*", "").toUpperCase(Locale.ROOT);
  }

  @Test
  void everyWriteIsListed() {
    Set<String> listed = new TreeSet<>();
    Arrays.stream(Replay.values()).forEach(replay -> listed.addAll(replay.names()));
    assertEquals(
        List.of(),
        writes().stream().map(ReplayTest::name).filter(name -> !listed.contains(name)).toList(),
        "add these writes to Replay");
    listed.forEach(name -> assertNotNull(command(name).spec(), name));
  }

  @Test
  void everyWriteOfAModuleTypeLetsItsKeysBeCopiedAgain() {
    for (CommandSpec row : writes()) {
      Replay replay = Replay.of(command(name(row)));
      ModuleType.ofCommandGroup(row.group())
          .ifPresent(type -> assertEquals(type.typeName(), replay.type(), row.name()));
      StaleKeys stale = after(name(row), SAME);
      assertFalse(stale.refused(name(row), replay, "OOM command not allowed"), row.name());
      assertEquals(!replay.isExact(), stale.refused(name(row), replay, "ERR no"), row.name());
      assertEquals(
          replay.isExact() ? Set.of() : Set.of(replay.type()),
          stale.suspectedTypes(SAME),
          row.name());
    }
  }

  @Test
  void everyOptionOfAModuleTypeIsRead() {
    assertEquals(
        List.of("ts-num-threads"),
        ConfigOption.all().keySet().stream()
            .filter(name -> name.matches("(ts|bf|cf|cms|topk|tdigest|json|stream-idmp)-.*"))
            .filter(name -> !STANDARD.containsKey(name))
            .toList());
  }

  @Test
  void anotherOrUnknownDefaultOfAnyMasterMakesItsTypeBeCompared() {
    for (Replay replay : Replay.values()) {
      String write = replay.names().isEmpty() ? "XADD s IDMP p 1 1-1 a b" : replay.names().get(0);
      for (String option : replay.defaults()) {
        Map<String, String> atSource = new HashMap<>(STANDARD);
        atSource.put(option, "7");
        Defaults other = defaults(Map.copyOf(atSource));
        atSource.remove(option);
        Set<String> type = Set.of(replay.type());
        assertEquals(Set.of(), after(write, SAME).suspectedTypes(SAME), option);
        assertEquals(type, after(write, other).suspectedTypes(SAME), option);
        assertEquals(type, after(write, SAME).suspectedTypes(other), option);
        assertEquals(type, after(write, defaults(atSource)).suspectedTypes(SAME), option);
        lines.clear();
        other.describe(lines::add);
        assertTrue(lines.size() == 1 && lines.getFirst().contains(option + " is '7'"), option);
      }
    }
  }

  @ParameterizedTest
  @CsvSource({
    "TS.INCRBY a 1, true",
    "ts.decrby a 1 timestamp *, true",
    "TS.INCRBY a 1 TIMESTAMP 5, false",
    "TS.MADD a 1 1 b * 1, true",
    "TS.MADD * 1 1, false",
    "CF.LOADCHUNK a 1 header, true",
    "CF.ADD a 1, false",
    "VADD a VALUES 1 1 e, true",
    "TOPK.ADD a x, true",
    "TDIGEST.ADD a 1, true",
    "GEOSEARCHSTORE a b FROMMEMBER m BYRADIUS 1 m STOREDIST, true",
    "SORT a BY w* ALPHA STORE b, true",
    "SORT a STORE b, false",
    "SET a 1, false"
  })
  void aWriteThatIsKnownToDifferMakesItsTypeBeCompared(String write, boolean differs) {
    assertEquals(differs, !after(write, SAME).suspectedTypes(SAME).isEmpty());
  }
}

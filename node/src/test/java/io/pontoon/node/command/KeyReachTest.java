package io.pontoon.node.command;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.KeyReach;
import io.pontoon.common.command.Trait;
import io.pontoon.common.resp.Args;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests which keys a command touches, and the assertion that a command stays within the keys its
 * row declares.
 */
final class KeyReachTest {
  private static final CommandTable TABLE = CommandTable.standard();

  private static byte[][] words(String line) {
    return Stream.of(line.split(" ")).map(word -> word.getBytes(ISO_8859_1)).toArray(byte[][]::new);
  }

  private static CommandSpec withTraits(CommandSpec row, long traits) {
    return new CommandSpec(
        row.id(),
        row.name(),
        row.arity(),
        row.flagBits(),
        row.firstKey(),
        row.lastKey(),
        row.keyStep(),
        row.route(),
        row.combine(),
        row.across(),
        traits,
        row.effects(),
        row.aclCategories(),
        row.tips(),
        row.keySpecs(),
        row.docs(),
        row.clusterVersion(),
        row.subcommands());
  }

  @ParameterizedTest
  @CsvSource({
    "set, k v,",
    "sort, k ALPHA,",
    "sort, k BY w*, PATTERNS",
    "move, k 1, OTHER_DATABASES",
    "eval, return 0, SCRIPT",
    "flushall, SYNC, GROUP"
  })
  void aCommandIsExactUnlessItReachesOtherKeys(String name, String line, KeyReach.Kind kind) {
    Args args = Args.of(List.of(words(line)));
    assertEquals(
        Stream.ofNullable(kind).toList(),
        Arrays.stream(KeyReach.Kind.values())
            .filter(each -> KeyReach.STANDARD.has(each, TABLE.find(name), args))
            .toList());
    assertEquals(kind == null, KeyReach.STANDARD.isExact(TABLE.find(name), args));
  }

  @Test
  void aRowWithoutTheTraitMayReachAnyKey() {
    CommandSpec row = withTraits(TABLE.find("incr"), 0);
    Args args = Args.of(List.of(words("k")));
    assertFalse(KeyReach.STANDARD.isExactByName(row, args));
    assertTrue(KeyReach.STANDARD.has(KeyReach.Kind.UNDECLARED, row, args));
  }

  @Test
  void aRowThatClaimsTooMuchFailsAtTheAccess() {
    CommandSpec get = TABLE.find("get");
    assertTrue(get.has(Trait.NAMED_KEYS));
    CommandSpec sort = withTraits(TABLE.find("sort"), get.traitBits());
    try (Store store = new Store()) {
      store.run("RPUSH", "{a}ids", "1");

      AssertionError error =
          assertThrows(
              AssertionError.class, () -> store.runUnchecked(sort, words("{a}ids GET {a}job:*")));

      assertTrue(error.getMessage().contains("'{a}job:1' without naming it"), error::getMessage);
    }
  }
}

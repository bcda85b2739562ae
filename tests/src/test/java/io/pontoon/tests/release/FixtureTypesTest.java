package io.pontoon.tests.release;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.command.CommandTable;
import io.pontoon.common.rdb.ModuleType;
import io.pontoon.node.command.key.DataTypes;
import io.pontoon.node.command.type.DataType;
import io.pontoon.node.replica.machine.KeyspaceStateMachine;
import io.pontoon.node.store.Keyspace;
import io.pontoon.node.store.Pages;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The newest release must have stored every type that it has, so that no format goes unchecked. If
 * this fails after {@code ops/record-release}, add the type to {@link FixtureWorkload}.
 */
@Tag("integration")
final class FixtureTypesTest {
  /**
   * The combinations of size and type that cannot occur: a string is never paged, and the other
   * listed types are paged at any size.
   */
  private static final Set<String> IMPOSSIBLE =
      Set.of(
          "paged string",
          "small MBbloom--",
          "small MBbloomCF",
          "small CMSk-TYPE",
          "small TopK-TYPE",
          "small TDIS-TYPE",
          "small vectorset");

  @Test
  void theNewestReleaseHasEachOfItsTypesSmallAndPaged(@TempDir Path data) throws Exception {
    ReleaseRecord newest =
        ReleaseRecord.all().stream().max(Comparator.comparingInt(each -> each.rows().size())).get();
    assertTrue(Files.exists(newest.archive()), "the archive must have the same contents");
    Set<String> missing = new TreeSet<>();
    for (DataType type : DataTypes.all()) {
      for (String form : List.of("small ", "paged ")) {
        if (hasType(newest, type) && !IMPOSSIBLE.contains(form + type.name())) {
          // Old keys come from a snapshot, and new ones from the log.
          missing.addAll(List.of("old " + form + type.name(), "new " + form + type.name()));
        }
      }
    }
    assertTrue(missing.contains("new paged trietype0"), missing::toString);
    List<String> keys =
        Files.readAllLines(newest.contents()).stream()
            .filter(line -> line.matches("db0 (old|new):.*"))
            .map(line -> line.split(" ", 3)[1])
            .toList();
    ReleaseRecord.unpack(newest.data(), data);
    Checksums.replay(
        data,
        machine -> {
          if (machine instanceof KeyspaceStateMachine group) {
            keys.forEach(key -> missing.remove(form(group.keyspace(), key)));
          }
        });
    assertEquals(Set.of(), missing);
  }

  private static String form(Keyspace keyspace, String key) {
    long entry = keyspace.find(key.getBytes(ISO_8859_1), 0, key.length(), 0);
    if (entry == Keyspace.ABSENT) {
      return "in another group";
    }
    String name = DataTypes.of(keyspace, entry).name();
    return key.substring(0, 3) + (Pages.isPaged(keyspace, entry) ? " paged " : " small ") + name;
  }

  /** A release has a type if it has one of the type's commands. */
  private static boolean hasType(ReleaseRecord release, DataType type) {
    String group =
        ModuleType.named(type.name())
            .map(ModuleType::commandGroup)
            .orElse(type.name().replace("zset", "sorted-set"));
    List<String> rows =
        CommandTable.standard().rows().stream()
            .filter(row -> row.group().equals(group))
            .map(row -> row.name())
            .toList();
    assertTrue(!rows.isEmpty(), type.name() + " has no commands in the group " + group);
    return rows.stream().anyMatch(release.rows()::contains);
  }
}

package io.pontoon.node.replica;

import static io.pontoon.node.replica.PartCommand.block;
import static io.pontoon.node.replica.PartCommand.commit;
import static io.pontoon.node.replica.PartCommand.exec;
import static io.pontoon.node.replica.PartCommand.prepare;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Commands that resume in one log entry have different seeds, and so different page IDs. */
class ResumedSeedsTest {
  private static final int PAGE_FILLING = 1500;

  private final TwoReplicas group = new TwoReplicas();

  @AfterEach
  void close() {
    group.close();
  }

  private static String push(String key, String letter) {
    return "rpush " + key + (" " + letter.repeat(PAGE_FILLING)).repeat(6);
  }

  private void assertLast(String key, String letter) {
    assertEquals(
        "$" + PAGE_FILLING + " " + letter.repeat(PAGE_FILLING),
        group.read("lindex " + key + " -1"));
  }

  @Test
  void unlockedCopiesOfTrimmedListsShareNoPages() {
    group.clusterVersion(9);
    for (String letter : new String[] {"a", "b"}) {
      group.write(push(letter, letter));
      group.write("ltrim " + letter + " -2 -1");
    }
    group.write(prepare(1, 0, "del {k}a {k}b"));
    assertEquals(TwoReplicas.WAITS, group.write("copy a {k}a"));
    assertEquals(TwoReplicas.WAITS, group.write("copy b {k}b"));
    group.write(commit(1));
    assertLast("{k}a", "a");
    assertLast("{k}b", "b");
  }

  @Test
  void aWokenMoveSharesNoPagesWithTheTransactionThatWokeIt() {
    group.clusterVersion(9);
    group.write(block(1, "blmove {k}a {k}b left left 0"));
    group.write(exec("del {k}a", push("{k}a", "a"), "ltrim {k}a -3 -1"));
    group.seed++;
    group.write(push("{k}b", "b"));
    group.write("copy {k}b {k}c");
    group.write("del {k}b");
    group.machine.keyspace().memory().freePages(Integer.MAX_VALUE, _ -> true);
    assertLast("{k}a", "a");
    assertLast("{k}c", "b");
  }

  @ParameterizedTest
  @CsvSource({"8, 1", "9, 3"})
  void onlyOldEntriesGiveUnlockedCommandsOneSeed(int version, int results) {
    group.clusterVersion(version);
    StringBuilder members = new StringBuilder();
    for (int i = 0; i < 100; i++) {
      members.append(' ').append(i);
    }
    group.write(prepare(1, 0, "sadd a" + members, "sadd b" + members, "sadd c" + members));
    for (String key : new String[] {"a", "b", "c"}) {
      assertEquals(TwoReplicas.WAITS, group.write("spop " + key + " 5"));
    }
    group.write(commit(1));
    assertEquals(results, Set.copyOf(group.late()).size());
  }
}

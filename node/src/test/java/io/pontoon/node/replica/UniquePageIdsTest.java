package io.pontoon.node.replica;

import static io.pontoon.node.replica.PartCommand.commit;
import static io.pontoon.node.replica.PartCommand.exec;
import static io.pontoon.node.replica.PartCommand.prepare;
import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Every log entry here has the same seed, and yet no two values share a page. */
class UniquePageIdsTest {
  private final TwoReplicas group = new TwoReplicas();

  @BeforeEach
  void upgrade() {
    group.clusterVersion(10);
  }

  @AfterEach
  void close() {
    group.close();
  }

  /** Creates a list or stream that has lost its first pages. */
  private void trimmed(String type, String key, String letter) {
    String element = letter.repeat(1500);
    if (type.equals("list")) {
      group.write("rpush " + key + (" " + element).repeat(6));
      group.write("ltrim " + key + " -2 -1");
    } else {
      for (int i = 1; i <= 12; i++) {
        group.write("xadd " + key + " " + i + " f " + element);
      }
      group.write("xtrim " + key + " maxlen 4");
    }
  }

  private String contents(String type, String key) {
    return group.read(type.equals("list") ? "lrange " + key + " 0 -1" : "xrange " + key + " - +");
  }

  private static String members(String prefix) {
    return IntStream.range(0, 400).mapToObj(i -> " " + prefix + i).collect(joining());
  }

  @ParameterizedTest
  @ValueSource(strings = {"list", "stream"})
  void copiesOfTrimmedValuesShareNoPages(String type) {
    trimmed(type, "x", "x");
    trimmed(type, "y", "y");
    group.write("copy x {k}a");
    group.restore();
    group.seed = 42;
    group.write("copy y {k}b");
    trimmed(type, "{k}c", "x");
    assertEquals(contents(type, "x"), contents(type, "{k}a"));
    assertEquals(contents(type, "y"), contents(type, "{k}b"));
    assertEquals(contents(type, "x"), contents(type, "{k}c"));
  }

  @Test
  void oldEntriesReplayWithTheirCollision() {
    group.clusterVersion(9);
    trimmed("list", "x", "x");
    trimmed("list", "y", "y");
    group.write("copy x {k}a");
    group.write("copy y {k}b");
    assertEquals(contents("list", "y"), contents("list", "{k}a"));
  }

  @ParameterizedTest
  @CsvSource({"9, 9", "9, 10", "10, 10"})
  void aCommitPopsWhatItsTrialHasReplied(int preparedAt, int committedAt) {
    group.clusterVersion(preparedAt);
    String reply = group.write(prepare(1, 0, "sadd {k}a" + members("m"), "spop {k}a 3"));
    group.clusterVersion(committedAt);
    if (preparedAt == 10) {
      // The transaction's trial execution used a page ID. This new set takes the same ID before the
      // commit.
      group.write(exec("sadd {k}b" + members("n")));
    }
    group.write(commit(1));
    List<String> popped = Arrays.stream(reply.split(" ")).filter(w -> w.startsWith("m")).toList();
    assertEquals(3, popped.size(), reply);
    assertEquals("*3 :0 :0 :0", group.read("smismember {k}a " + String.join(" ", popped)));
  }

  @ParameterizedTest
  @CsvSource({"9, true", "10, false"})
  void onlyOldEntriesRepeatTheChoicesOfTheCommandBefore(int version, boolean repeats) {
    group.clusterVersion(version);
    group.write("sadd a" + members("m"));
    group.write("copy a b");
    List<String> replies =
        group.writeAll(List.of(CommandLine.encode("spop a 5"), CommandLine.encode("spop b 5")));
    Set<String> first = Set.copyOf(Arrays.asList(replies.get(0).split(" ")));
    long shared =
        Arrays.stream(replies.get(1).split(" "))
            .filter(word -> word.startsWith("m") && first.contains(word))
            .count();
    assertEquals(repeats, shared >= 3, replies::toString);
  }
}

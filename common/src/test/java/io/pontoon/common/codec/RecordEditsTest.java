package io.pontoon.common.codec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class RecordEditsTest {
  enum Color {
    RED,
    GREEN
  }

  record Leaf(int number, String text) {}

  record Inner(boolean flag, Color color, List<Leaf> leaves) {}

  record Outer(long id, Inner inner, List<Integer> numbers, String name) {}

  /** {@link Leaf} with a component that a later build has added. */
  record LaterLeaf(int number, String text, long added) {}

  private static Outer random(SplittableRandom random) {
    List<Leaf> leaves =
        random.ints(random.nextInt(6), 0, 5).mapToObj(n -> new Leaf(n, "x".repeat(n % 2))).toList();
    return new Outer(
        random.nextInt(2),
        new Inner(random.nextBoolean(), random.nextBoolean() ? Color.RED : Color.GREEN, leaves),
        random.ints(random.nextInt(9), 0, 6).boxed().toList(),
        "n".repeat(random.nextInt(2)));
  }

  @Test
  void editsTurnAnyRecordIntoAnyOther() {
    SplittableRandom random = new SplittableRandom(1);
    for (int i = 0; i < 5_000; i++) {
      Outer before = random(random);
      Outer after = random(random);
      assertEquals(
          after, RecordEdits.apply(Outer.class, before, RecordEdits.between(before, after)));
      assertEquals(List.of(), RecordEdits.between(after, after));
    }
  }

  @Test
  void aComponentOfALaterBuildIsSkipped() {
    List<RecordEdits.Edit> edits =
        RecordEdits.between(new LaterLeaf(1, "a", 1), new LaterLeaf(2, "a", 2));
    assertEquals(new Leaf(2, "a"), RecordEdits.apply(Leaf.class, new Leaf(1, "a"), edits));
  }

  @Test
  void editsThatDoNotFitAreRefused() {
    Outer base = new Outer(1, new Inner(true, Color.RED, List.of()), List.of(1, 2), "n");
    byte[] none = {};
    for (RecordEdits.Edit edit :
        List.of(
            new RecordEdits.Edit(List.of(-1), 0, 0, none),
            new RecordEdits.Edit(List.of(1), 0, 0, none),
            new RecordEdits.Edit(List.of(2), 3, 0, none),
            new RecordEdits.Edit(List.of(2), 1, Integer.MAX_VALUE, none),
            new RecordEdits.Edit(List.of(1, 1), 0, 0, new byte[] {16, 9}),
            new RecordEdits.Edit(List.of(3), 0, 0, new byte[] {34, 99}))) {
      assertThrows(
          IllegalArgumentException.class,
          () -> RecordEdits.apply(Outer.class, base, List.of(edit)));
    }
  }
}

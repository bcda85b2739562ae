package io.pontoon.tests.sim.oracle;

import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/**
 * The few keys of a round. No other round uses their names, so a write with an unknown outcome
 * cannot disturb a later round.
 *
 * @param prefix what each name begins with; one of {@link #TAGS} follows
 * @param types for each tag, the group of the command table whose commands mostly use that key
 * @param databases the database in which the keys are created, and a second one
 */
@NullMarked
record RoundKeys(String prefix, List<String> tags, List<String> types, List<Integer> databases) {
  /**
   * All rounds use these hash tags, so that faults can aim at their slots. They also occur as
   * values, which lets the patterns of {@code SORT} lead to the round's keys.
   */
  static final List<String> TAGS =
      List.of("{ga}", "{gb}", "{hc}", "{hd}", "{je}", "{jf}", "{ng}", "{nh}");

  List<String> names() {
    return tags.stream().map(tag -> prefix + tag).toList();
  }

  List<String> namesOf(String type) {
    return IntStream.range(0, tags.size())
        .filter(i -> types.get(i).equals(type))
        .mapToObj(i -> prefix + tags.get(i))
        .toList();
  }

  int home() {
    return databases.getFirst();
  }

  /** The round's database that is not this one. */
  int other(int database) {
    return databases.get(database == home() ? 1 : 0);
  }
}

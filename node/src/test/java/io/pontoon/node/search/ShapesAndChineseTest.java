package io.pontoon.node.search;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.pontoon.common.search.ByteStrings;
import io.pontoon.common.search.SearchException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests geographic shapes and Chinese text, which are analyzed by third-party libraries. */
class ShapesAndChineseTest {
  private static String find(IndexedGroups index, String relation, String shape) {
    return index
        .search(
            List.of(
                "@s:[" + relation + " $q]", "NOCONTENT", "PARAMS", "2", "q", shape, "DIALECT", "2"))
        .toString();
  }

  @Test
  void flatShapesHaveFourRelations() {
    try (IndexedGroups index = new IndexedGroups(3, "SCHEMA s GEOSHAPE FLAT")) {
      index.write(
          "HSET", "lake", "s", "POLYGON((0 0,900 0,900 900,0 900),(40 40,60 40,60 60,40 60))");
      index.write("HSET", "hut", "s", "POINT(50 50)");
      index.write("HSET", "bowtie", "s", "POLYGON((0 0,9 9,9 0,0 9,0 0))");
      index.write("HSET", "none", "t", "x");
      String island = "POLYGON((45 45,55 45,50 55,45 45))";
      assertEquals("[1, hut]", find(index, "WITHIN", island));
      assertEquals("[1, lake]", find(index, "DISJOINT", island));
      assertEquals("[1, lake]", find(index, "CONTAINS", "POINT(1 5)"));
      assertEquals("[0]", find(index, "CONTAINS", "POINT(0 5)"));
      assertEquals("[1, lake]", find(index, "INTERSECTS", "POINT(0 5)"));
      index.write("HDEL", "hut", "s");
      assertEquals("[0]", find(index, "WITHIN", island));
    }
  }

  @Test
  void sphericalEdgesFollowGreatCircles() {
    try (IndexedGroups index = new IndexedGroups(3, "SCHEMA s GEOSHAPE")) {
      index.write("HSET", "wide", "s", "POLYGON((-45 45,45 45,45 60,-45 60,-45 45))");
      index.write("HSET", "fiji", "s", "POLYGON((176 -20,-178 -20,-178 -15,176 -15,176 -20))");
      index.write("HSET", "cap", "s", "POLYGON((10.1 80,130 80,-110 80,10.1 80))");
      // The southern edge of "wide" is a great circle, which reaches latitude atan(sqrt(2)), or
      // 54.7356 degrees.
      assertEquals("[0]", find(index, "CONTAINS", "POINT(0 54.735)"));
      assertEquals("[1, wide]", find(index, "CONTAINS", "POINT(0 54.736)"));
      assertEquals("[0]", find(index, "CONTAINS", "POINT(0 -17)"));
      assertEquals("[1, fiji]", find(index, "CONTAINS", "POLYGON((-179 -17,179 -17,179 -18))"));
      assertEquals("[1, cap]", find(index, "CONTAINS", "POLYGON((0 88,20 88,20 89))"));
    }
  }

  @Test
  void badShapesAreRefusedWithoutAFault() {
    String comb =
        IntStream.range(0, 8000)
            .mapToObj(n -> (n + n % 2 * 9000) / 1e6 + " " + n % 2)
            .collect(Collectors.joining(","));
    for (String system : List.of("FLAT", "SPHERICAL")) {
      try (IndexedGroups index = new IndexedGroups(1, "SCHEMA s GEOSHAPE " + system)) {
        for (String shape :
            List.of(
                "",
                "POINT EMPTY",
                "POINT(NaN 1)",
                "POINT(1e999 1)",
                "POINT(1 2 3 4 5)",
                "POINT (",
                "POINTS(1 2)",
                "POLYGON((1 1))",
                "POLYGON(EMPTY,(0 0,1 1,1 0))",
                "LINESTRING(0 0,1 1)",
                "POLYGON((" + comb + "))")) {
          index.write("HSET", "a", "s", shape);
          assertEquals("[0]", index.show("*", ""));
          assertThrows(SearchException.class, () -> find(index, "WITHIN", shape));
        }
      }
    }
  }

  @Test
  void chineseIsSplitIntoWordsOfEitherScript() {
    try (IndexedGroups index = new IndexedGroups(3, "LANGUAGE chinese SCHEMA t TEXT")) {
      index.write("HSET", "a", "t", ByteStrings.encode("我們的Java學生，喜歡音樂。"));
      index.write("HSET", "b", "t", ByteStrings.encode("学生".repeat(300)) + "\u00e4\u00b8 x");
      for (String options : List.of("NOCONTENT", "NOCONTENT DIALECT 2")) {
        assertEquals("[1, a]", index.show(ByteStrings.encode("\"喜欢音乐\""), options));
        assertEquals("[0]", index.show(ByteStrings.encode("\"音乐喜欢\""), options));
      }
      assertEquals("[2]", index.show(ByteStrings.encode("學生"), "LIMIT 0 0"));
      assertEquals("[0]", index.show(ByteStrings.encode("生"), ""));
      assertEquals(
          "[1, a, [t, 我們的<b>Java學生</b>，喜歡<b>音樂</b>。]]",
          ByteStrings.decode(index.show(ByteStrings.encode("java 学生音乐"), "HIGHLIGHT")));
    }
  }

  @Test
  void aChineseSummaryHasContextOfWholeCharacters() {
    try (IndexedGroups index = new IndexedGroups(1, "LANGUAGE chinese SCHEMA t TEXT")) {
      index.write("HSET", "a", "t", ByteStrings.encode("我们的老师和3个学生喜欢音乐和5本新书"));
      assertEquals(
          "[1, a, [t, 3个学生喜欢... ]]",
          ByteStrings.decode(index.show(ByteStrings.encode("学生"), "SUMMARIZE LEN 2")));
    }
  }
}

package io.pontoon.tests.sim.search;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Which keys are documents of an index, and the commands that name them. */
@Tag("integration")
final class DocumentCommandsTest extends SearchScenario {
  @Test
  void onlyTheDocumentsOfTheIndexAreReadAndDeleted() {
    start(1);
    String one = documentOf(1, 0);
    String two = documentOf(2, 0);
    check("FT.CREATE idx PREFIX 1 d: SCORE_FIELD s SCHEMA n NUMERIC", "+OK");
    call("HSET %s n 1.0 s 1; HSET %s x y; HSET d:bad n x; HSET other n 3".formatted(one, two));
    check("FT.GET idx " + one, "[$n, $1.0]");
    String nil = call("GET absent");
    check(
        "FT.MGET idx %s other d:bad %s %s".formatted(two, one, two),
        "[[$x, $y], %s, %s, [$n, $1.0], [$x, $y]]".formatted(nil, nil));
    check("FT.DEL idx other", ":0");
    check("ACL SETUSER reader on nopass %R~* +@all", "+OK");
    checkStart("AUTH reader x; FT.DEL idx " + one, "-NOPERM");
    check("FT.DEL idx " + one + " DD", ":1");
    check("MULTI; FT.DEL idx %s; FT.DEL idx %s; DBSIZE; EXEC".formatted(two, two), "[:1, :0, :2]");
  }

  @Test
  void skippedKeysStayOutUntilAnAlterationScans() {
    start(2);
    write(0, 10);
    check("FT.CREATE idx SKIPINITIALSCAN SCHEMA n NUMERIC", "+OK");
    write(10, 16);
    check("FT.ALTER idx SKIPINITIALSCAN SCHEMA ADD tag TAG; " + COUNT, "[:6]");
    check("FT.ALTER idx SCHEMA ADD body TEXT; " + COUNT, "[:16]");
    check("FT.ALTER idx SKIPINITIALSCAN SCHEMA ADD x TAG; " + COUNT, "[:16]");
  }
}

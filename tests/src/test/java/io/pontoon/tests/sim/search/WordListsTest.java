package io.pontoon.tests.sim.search;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pontoon.common.config.NodeConfig;
import io.pontoon.common.search.ByteStrings;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Synonyms, dictionaries and spelling, over documents in two groups. */
@Tag("integration")
final class WordListsTest extends SearchScenario {
  @Test
  void synonymsExpandQueriesUntilTheirIndexIsDropped() {
    start(1);
    String boat = documentOf(1, 0);
    String ship = documentOf(2, 0);
    check(CREATE + "; HSET " + boat + " body boat; HSET " + ship + " body ship", ":1");
    check("FT.SEARCH idx vessel", "[:0]");
    assertEquals("+OK", reply(ask(router(1), "FT.SYNUPDATE idx g1 Boat ship vessel", null)));
    check("FT.SEARCH idx ship NOCONTENT", "[:2, $" + ship + ", $" + boat + "]");
    check("FT.SEARCH idx vessel LIMIT 0 0 VERBATIM", "[:0]");
    check("FT.SEARCH idx -vessel LIMIT 0 0", "[:0]");
    check(
        "FT.SEARCH idx vessel INKEYS 1 " + boat + " HIGHLIGHT",
        "[:1, $" + boat + ", [$body, $<b>boat</b>]]");
    check("FT.ALTER idx SCHEMA ADD x TAG; FT.AGGREGATE idx vessel LIMIT 0 0", "[:2]");
    check(
        "FT.SYNUPDATE idx g2 SKIPINITIALSCAN ship; FT.SYNDUMP idx",
        "[$boat, [$g1], $ship, [$g1, $g2], $vessel, [$g1]]");
    check("FT.DROPINDEX idx; " + CREATE + "; FT.SYNDUMP idx", "[]");
  }

  @Test
  void spellingSumsTheDocumentsOfAllGroups() {
    start(2);
    String one = documentOf(1, 0);
    String two = documentOf(2, 0);
    check("FT.CREATE idx SCHEMA title TEXT body TEXT", "+OK");
    check("HSET " + one + " title raft body rafts; HSET " + two + " body raft,craft", ":1");
    check("FT.SPELLCHECK idx craft", "[]");
    check(
        "FT.SPELLCHECK idx craft,rift FULLSCOREINFO",
        "[:2, [+TERM, $craft, +term exists in index], [+TERM, $rift, [[$2, $raft]]]]");
    check("FT.SEARCH idx @body:\\+raft VERBATIM NOCONTENT", "[:1, $" + one + "]");
    check("FT.SPELLCHECK idx Graft", "[[+TERM, $graft, [[$1, $raft], [$0.5, $craft]]]]");
    check("FT.SPELLCHECK idx @title:graft", "[[+TERM, $graft, [[$1, $raft]]]]");
    check("FT.SPELLCHECK idx rfts", "[[+TERM, $rfts, [[$0.5, $rafts]]]]");
    check("FT.SPELLCHECK idx rfts DISTANCE 2", "[[+TERM, $rfts, [[$1, $raft], [$0.5, $rafts]]]]");
    check("FT.SPELLCHECK idx oat TERMS INCLUDE words", "-Dict does not exist: words");
    check("FT.DICTADD words Oar oak oar; FT.DICTADD words oak moat", ":1");
    check("MULTI; FT.DICTDEL words oar yew; FT.DICTDUMP words; EXEC", "[:1, [$Oar, $moat, $oak]]");
    check(
        "FT.SPELLCHECK idx oat,oar TERMS INCLUDE words TERMS EXCLUDE words",
        "[[+TERM, $oat, [[$0, $Oar], [$0, $moat], [$0, $oak]]]]");
    check("ACL SETUSER tenant on nopass keyspace=t ~* +@all", "+OK");
    check("AUTH tenant x; FT.DICTADD words own; FT.DICTDUMP words", "[$own]");
    check("ACL SETUSER other on nopass ~d:* +@all", "+OK");
    checkStart("AUTH other x; FT.DICTDUMP keyspace:t:words", "-NOPERM");
    check("FLUSHALL; FT.DICTDUMP words", "[]");
  }

  @Test
  void synonymsAndSpellingCompareChineseWordsAsTheyAreIndexed() {
    start(4);
    check("FT.CREATE idx LANGUAGE chinese SCHEMA body TEXT", "+OK");
    checkText("HSET d:1 body pc; HSET d:2 body library; HSET d:3 body 音樂", ":1");
    checkText("FT.SYNUPDATE idx a 電腦 pc; FT.SYNUPDATE idx b 书库 library", "+OK");
    checkText("FT.SEARCH idx 电脑 NOCONTENT", "[:1, $d:1]");
    checkText("FT.SEARCH idx 書庫 NOCONTENT", "[:1, $d:2]");
    checkText("FT.SYNDUMP idx", "[$library, [$b], $pc, [$a], $书库, [$b], $電腦, [$a]]");
    checkText("FT.SPELLCHECK idx 音樂", "[]");
    checkText("FT.SPELLCHECK idx 聲樂 FULLSCOREINFO", "[:3, [+TERM, $聲樂, [[$1, $音乐]]]]");
    checkText("FT.DICTADD words 電腦; FT.SPELLCHECK idx 电脑 TERMS EXCLUDE words", "[]");
  }

  private void checkText(String line, String reply) {
    check(ByteStrings.encode(line), ByteStrings.encode(reply));
  }

  @Test
  void newCommandsAndValuesNeedClusterVersion9() {
    start(3, config -> config.with(NodeConfig.CLUSTER_VERSION, 8));
    checkStart("FT.DICTADD words oar", "-ERR 'ft.dictadd' needs a newer cluster version");
    checkStart("FT.SUGADD words oar 1", "-ERR 'ft.sugadd' needs a newer cluster version");
    call("UPGRADE FINISH");
    await("a dictionary", () -> call("FT.DICTADD words oar").equals(":1"));
  }
}

package io.pontoon.tests.sim.large;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.tests.sim.Scenario;
import io.pontoon.tests.sim.SimClient;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A MULTI block with a flush has the same results with two groups as with one. */
@Tag("integration")
@NullMarked
final class FlushingBlocksTest extends Scenario {
  private String source = "";
  private String target = "";

  private void begin(int groups) {
    start(1, groups, config -> config);
    source = key(1);
    target = key(groups);
  }

  private String keyed(String line) {
    return line.replace("<s>", source).replace("<t>", target);
  }

  /** Returns the reply of the block, and checks that it does not fail a watch of the source. */
  private String keepingWatch(String block) {
    SimClient watcher = client();
    Supplier<String> watched = ask(watcher, router(1), keyed("WATCH <s>"), null, false);
    await("the watch", () -> watched.get() != null);
    String reply = call(keyed(block));
    ask(watcher, router(1), "MULTI; PING; EXEC", "[+PONG]", true);
    judge();
    return reply;
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void itReadsAllStreamsOrNone(int groups) {
    begin(groups);
    check(keyed("XGROUP CREATE <s> g 0 MKSTREAM; XADD <s> 1 f v"), "$1-0");
    String block = "MULTI; XREADGROUP GROUP g me STREAMS <s> <t> > >; SELECT 1; FLUSHDB; EXEC";
    String reply = keepingWatch(block);
    assertTrue(reply.startsWith("[-NOGROUP"), reply);
    check(keyed("XPENDING <s> g - + 1"), "[]");

    check(keyed("XGROUP CREATE <t> g 0 MKSTREAM"), "+OK");
    assertEquals(keyed("[[[$<s>, [[$1-0, [$f, $v]]]]], +OK, +OK]"), keepingWatch(block));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void itFailsNoWatchOfAKeyThatItOnlyReads(int groups) {
    begin(groups);
    check(keyed("SADD <s> a"), ":1");
    for (List<String> last :
        List.of(
            List.of("EXISTS <s>", ":0"),
            List.of("DBSIZE", ":0"),
            List.of("SWAPDB 1 2", "+OK"),
            List.of("FLUSHALL NOW", "-ERR syntax error"))) {
      check(keyed("DEL <t>; SELECT 1; SET <s> old"), "+OK");
      assertEquals(
          "[:1, +OK, +OK, " + last.getLast() + "]",
          keepingWatch(
              "MULTI; SUNIONSTORE <t> <s>; SELECT 1; FLUSHDB; " + last.getFirst() + "; EXEC"));
      check(keyed("MULTI; EXISTS <s> <t>; SELECT 1; DBSIZE; EXEC"), "[:2, +OK, :0]");
    }
    check(keyed("MULTI; DEL <t>; RENAME <s> <t>; SELECT 1; FLUSHDB; EXEC"), "[:1, +OK, +OK, +OK]");
    check(keyed("MULTI; EXISTS <s>; SCARD <t>; EXEC"), "[:0, :1]");
  }

  /** If the block's 100 keys counted as one, the other key would be drawn half of the time. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void itsRandomKeyIsAnyKeyAlike(int groups) {
    begin(groups);
    StringBuilder block = new StringBuilder("SET other 1; MULTI; MSET");
    for (int i = 0; i < 100; i++) {
      block.append(" {<s>}").append(i).append(" 1");
    }
    block.append("; COPY {<s>}0 <t>").append("; RANDOMKEY".repeat(100)).append("; FLUSHALL; EXEC");
    String reply = call(keyed(block.toString()));
    assertEquals(100, reply.chars().filter(each -> each == '$').count(), reply);
    assertTrue(reply.split("other", -1).length < 25, reply);
    check("DBSIZE", ":0");
  }

  /** A script's flush is refused by the size of a group, so a split can only lift that limit. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void itFlushesGroupsThatAScriptCannot(int groups) {
    begin(groups);
    check(keyed("SETRANGE {<s>}large 34000000 x; SADD <s> a"), ":1");
    String refused = call("EVAL return(redis.call('FLUSHALL')) 0");
    assertTrue(refused.contains("holds more than 32 MiB"), refused);
    check(
        keyed("MULTI; COPY <s> <t>; FLUSHDB NOW; FLUSHDB; SET <t> 1; RANDOMKEY; EXEC"),
        keyed("[:1, -ERR syntax error, +OK, +OK, $<t>]"));
    check("DBSIZE", ":1");
  }

  /** A plan would remove the keys one by one, so it is used only while all groups are small. */
  @ParameterizedTest
  @ValueSource(ints = {1_000, 34_000_000})
  void itsSlotsMoveIfAGroupIsLarge(int bytes) {
    begin(2);
    check(keyed("SELECT 1; SETRANGE {<s>}large " + bytes + " x; SELECT 0; SADD <s> a"), ":1");
    assertEquals(
        "[:1, +OK, +OK, $null]",
        keepingWatch("MULTI; SUNIONSTORE <t> <s>; SELECT 1; FLUSHDB; RANDOMKEY; EXEC"));
    check(keyed("MULTI; SCARD <s>; SCARD <t>; SELECT 1; DBSIZE; EXEC"), "[:1, :1, +OK, :0]");
    assertEquals(bytes > 32 << 20, groupOf(source) == groupOf(target));
  }
}

package io.pontoon.tests.sim;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A push is answered only when the chain of blocked moves that it starts has run, as on Redis. */
@Tag("integration")
@NullMarked
final class MoveChainsTest extends Scenario {
  private void block(String from, String to) {
    ask(router(2), "BLMOVE " + from + " " + to + " LEFT RIGHT 0", "$x");
  }

  /** Sends the read as soon as the write has its reply. */
  private void writeThenRead(String write, String read, String expected) {
    pass(SECOND / 4);
    long start = world.time();
    Supplier<String> written = ask(router(2), write, null);
    while (written.get() == null) {
      assertTrue(world.time() - start < SECOND, "the reply has waited for its time limit");
      pass(MILLI / 20);
    }
    check(read, expected);
    judge();
  }

  @Test
  void theElementIsAtTheEndOfTheChainWhereverTheListsAre() {
    start(1);
    for (String groups : List.of("1111", "1212", "1122", "1222", "1112")) {
      for (String write :
          List.of(
              "RPUSH %s x",
              "MULTI; RPUSH %s x; EXEC", "EVAL return(redis.call('rpush',KEYS[1],'x')) 1 %s")) {
        List<String> lists = groups.chars().mapToObj(group -> key(group - '0')).toList();
        for (int i = 1; i < lists.size(); i++) {
          block(lists.get(i - 1), lists.get(i));
        }
        writeThenRead(
            write.replace("%s", lists.getFirst()), "LRANGE " + lists.getLast() + " 0 -1", "[$x]");
      }
    }
  }

  @Test
  void aCycleAndASurplusOfElementsDoNotHoldTheReply() {
    start(1);
    String first = key(1);
    String second = key(2);
    block(first, second);
    block(second, first);
    writeThenRead("RPUSH " + first + " x", "LRANGE " + first + " 0 -1", "[$x]");
    String source = key(1);
    block(source, second);
    writeThenRead("RPUSH " + source + " x y z", "LRANGE " + source + " 0 -1", "[$y, $z]");
  }
}

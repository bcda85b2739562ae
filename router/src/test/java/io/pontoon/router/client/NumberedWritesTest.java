package io.pontoon.router.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.command.wire.WriteNumber;
import io.pontoon.common.config.LimitConfig;
import io.pontoon.common.config.RouterConfig;
import io.pontoon.common.resp.Args;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** A group that keeps replies by number, and clients that lose their connections. */
class NumberedWritesTest {
  private final RouterWorld world = new RouterWorld(RouterConfig.defaults());

  /** The numbers of the writes that have reached the group. */
  private final List<Long> arrived = new ArrayList<>();

  private final TreeMap<Long, byte[]> kept = new TreeMap<>();
  private String refusal;

  NumberedWritesTest() {
    world.internal(this::answer);
  }

  private byte[] answer(int group, String name, Args args) {
    if (refusal != null) {
      return refusal.getBytes(StandardCharsets.US_ASCII);
    }
    if (name.equals("open_session")) {
      return opened(WriteNumber.read(args, 1).number());
    }
    assertEquals("once", name);
    WriteNumber write = WriteNumber.read(args, 0);
    arrived.add(write.number());
    byte[] reply = (":" + 100 * write.number() + "\r\n").getBytes(StandardCharsets.US_ASCII);
    kept.put(
        write.number(),
        ByteBuffer.allocate(9 + reply.length)
            .putLong(write.digest())
            .put((byte) 2)
            .put(reply)
            .array());
    return reply;
  }

  private byte[] opened(long from) {
    StringBuilder reply = new StringBuilder();
    int parts = 1;
    for (long number : kept.tailMap(from > 0 ? from : Long.MAX_VALUE).keySet()) {
      byte[] name = ByteBuffer.allocate(8).putLong(number).array();
      for (byte[] part : List.of(name, kept.get(number))) {
        String text = new String(part, StandardCharsets.ISO_8859_1);
        reply.append("$").append(part.length).append("\r\n").append(text).append("\r\n");
        parts++;
      }
    }
    long last = kept.isEmpty() ? 0 : kept.lastKey();
    String all = "*" + parts + "\r\n:" + last + "\r\n" + reply;
    return all.getBytes(StandardCharsets.ISO_8859_1);
  }

  @Test
  void writesHaveNumbersAndReadsHaveNone() {
    FrontClient client = world.client().send("CLIENT SESSION a\r\nINCR k\r\nGET k\r\nINCR k\r\n");
    assertEquals(":0|:100|$-1|:200|", client.replies());
    client.send("MULTI\r\nINCR k\r\nINCR k\r\nEXEC\r\nINCR k\r\n");
    assertEquals("+OK|+QUEUED|+QUEUED|:300|:400|", client.replies());
    assertEquals(List.of(1L, 2L, 3L, 4L), arrived);
  }

  @Test
  void aWriteThatWasCarriedOutIsAnsweredAgainAndDoesNotLeaveTheRouter() {
    world.client().send("CLIENT SESSION a\r\nINCR k\r\nINCR k\r\n").close();
    FrontClient client = world.client().send("CLIENT SESSION a FROM 2\r\nINCR k\r\nINCR k\r\n");
    assertEquals(":2|:200|:300|", client.replies());
    assertEquals(List.of(1L, 2L, 3L), arrived);
  }

  @Test
  void noRateLimitSaysOfAWriteThatWasCarriedOutThatItWasNot() {
    RouterWorld limited =
        new RouterWorld(RouterConfig.defaults().with(LimitConfig.USER.commands(), 3));
    limited.internal(this::answer);
    limited.client().send("CLIENT SESSION a\r\nINCR k\r\nINCR k\r\n").close();
    FrontClient client = limited.client();
    client.send("CLIENT SESSION a FROM 1\r\n" + "INCR k\r\n".repeat(3));
    limited.pass(2);
    assertEquals(":2|:100|:200|-RATELIMITED Rate limited - try again later|", client.replies());
    assertEquals(":400|", client.send("INCR k\r\n").replies());
  }

  @Test
  void anotherCommandWithTheSameNumberIsAnError() {
    world.client().send("CLIENT SESSION a\r\nINCR k\r\n").close();
    String replies = world.client().send("CLIENT SESSION a FROM 1\r\nINCR other\r\n").replies();
    assertTrue(replies.startsWith(":1|-ERR another command"), replies);
  }

  @Test
  void aRefusedCommandHasItsNumberToo() {
    FrontClient client = world.client().send("CLIENT SESSION a\r\nINCR\r\nINCR k\r\n");
    assertTrue(client.replies().endsWith("|:200|"));
    client.send("FLUSHALL\r\nEXEC\r\nINCR k\r\n");
    assertTrue(client.replies().endsWith("|:500|"));
  }

  @Test
  void whatConcernsAllKeysIsRefused() {
    FrontClient client = world.client().send("CLIENT SESSION a\r\nSWAPDB 0 1\r\n");
    assertTrue(client.replies().startsWith(":0|-ERR 'swapdb' affects all groups"));
    client.send("MULTI\r\nINCR k\r\nDBSIZE\r\nEXEC\r\nINCR k\r\n");
    String replies = client.replies();
    assertTrue(replies.startsWith("+OK|+QUEUED|+QUEUED|-EXECABORT "), replies);
    assertTrue(replies.endsWith("|:300|"), replies);
  }

  /** Or they could be carried out a second time, without their numbers. */
  @Test
  void writesAreRefusedWhenTheSessionCouldNotBeOpened() {
    refusal = "-BUSY too much\r\n";
    FrontClient client = world.client().send("CLIENT SESSION a FROM 2\r\nSET k v\r\nGET k\r\n");
    String replies = client.replies();
    assertTrue(replies.startsWith("-BUSY too much|-NOSESSION "), replies);
    assertTrue(replies.endsWith("|$-1|"), replies);
    assertEquals("+RESET|+OK|", client.send("RESET\r\nSET k v\r\n").replies());
  }

  @Test
  void aSessionIsKeptAliveWhileItsClientIsThere() {
    world.client().send("CLIENT SESSION a\r\n");
    int before = world.carriedOut();
    refusal = ":1\r\n";
    world.pass(650);
    assertEquals(1, world.carriedOut() - before);
  }

  @Test
  void whatIsWrongWithTheNameOrTheNumberIsSaid() {
    FrontClient client = world.client();
    for (String wrong : List.of("a FROM 0", "a FROM x", "a TO 3", "a FROM", "\"\"")) {
      String reply = client.send("CLIENT SESSION " + wrong + "\r\n").replies();
      assertTrue(reply.startsWith("-ERR"), wrong + ": " + reply);
    }
    assertTrue(client.send("MULTI\r\nCLIENT SESSION a\r\n").replies().startsWith("+OK|-ERR"));
  }
}

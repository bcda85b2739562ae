package io.pontoon.router.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.router.request.ClientContext;
import io.pontoon.router.request.PendingReply;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** A client with queued commands. In replies {@code |} represents a line ending. */
@NullMarked
class PipelinedClientTest {
  private final RouterWorld world = new RouterWorld();
  private final FrontClient client = world.client();

  private static byte[] line(String text) {
    return (text + "\r\n").getBytes(StandardCharsets.US_ASCII);
  }

  private ClientContext context() {
    long id = Long.parseLong(client.send("CLIENT ID\r\n").replies().replaceAll("\\D", ""));
    List<ClientContext> found = new ArrayList<>();
    world.loop().clients().find(world.loop(), id, found::add);
    world.run();
    return found.getFirst();
  }

  private void answer(PendingReply reply, String text) {
    world.loop().wake();
    reply.onReply(line(text), 0, line(text).length);
  }

  @Test
  void aMessageWaitsOnlyForTheScriptsSentBeforeIt() {
    ClientContext context = context();
    PendingReply first = context.pendingReply(0);
    PendingReply second = context.pendingReply(0);
    PendingReply blocked = context.pendingReply(0);
    context.pushes().awaitReply(first);
    context.pushes().push(line("+early"));
    context.pushes().awaitReply(second);
    context.pushes().push(line("+late"));
    assertEquals("", client.replies());
    answer(first, ":1");
    assertEquals(":1|+early|", client.replies());
    answer(second, ":2");
    assertEquals(":2|+late|", client.replies());
    answer(blocked, ":3");
    assertEquals(":3|", client.replies());
    assertEquals(0, context.pushes().bytes());
  }

  /**
   * Pipelines a PUBLISH and an INCR, makes the PUBLISH fail with {@code error} after twice the
   * router's deadline, and returns both replies.
   */
  private String repliesBehindLate(String error) {
    world.internal((group, name, args) -> {
      world.creep(2 * world.loop().clusterClient().deadline());
      world.monotonicNanos();
      world.creep(0);
      return line(error);
    });
    world.answering(false);
    client.send("PUBLISH news 1\r\n").send("INCR n\r\n");
    world.answering(true);
    return client.replies();
  }

  @Test
  void aLateErrorOfACommandDoesNotFailThoseBehindIt() {
    assertEquals("-ERR slow and wrong|:1|", repliesBehindLate("-ERR slow and wrong"));
  }

  @Test
  void overdueCommandsFailBehindASingleOneThatHasTimedOut() {
    String replies = repliesBehindLate("-INDETERMINATE no reply");
    assertTrue(replies.startsWith("-INDETERMINATE no reply|-CLUSTERDOWN "), replies);
    assertEquals(1, world.carriedOut());
  }
}

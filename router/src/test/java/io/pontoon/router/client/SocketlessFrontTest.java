package io.pontoon.router.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.command.option.ClusterSettings;
import io.pontoon.common.resp.Args;
import io.pontoon.router.auth.Account;
import io.pontoon.router.limit.ClientQuota;
import io.pontoon.router.request.ClientContext;
import io.pontoon.router.request.ClientTransport;
import io.pontoon.router.request.PendingReply;
import io.pontoon.router.request.RouterLoop;
import io.pontoon.router.request.state.ClientState;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Tests that a client transport without a Netty channel gets the same command checks and handlers
 * as the RESP port.
 */
@NullMarked
class SocketlessFrontTest {
  private final RouterWorld world = new RouterWorld();

  /** One client that dispatches words and collects the replies. */
  private final class Caller implements ClientTransport, RouterLoop.Front {
    private final RouterLoop loop = world.loop();
    private final StringBuilder replies = new StringBuilder();
    private final ClientContext client;
    private boolean closing;

    Caller() {
      assertTrue(loop.clients().enter());
      ClientQuota quota = loop.admission().limiter().newQuota(null);
      quota.connect(loop.now());
      client = loop.join(this, "caller:1", "router:1", quota);
      loop.add(this);
      loop.logins().admit(client);
    }

    void dispatch(String command) {
      List<byte[]> words =
          Stream.of(command.split(" "))
              .map(word -> word.getBytes(StandardCharsets.US_ASCII))
              .toList();
      byte[] name = words.getFirst();
      Args args = Args.of(words.subList(1, words.size()));
      loop.wake();
      loop.dispatcher().dispatch(client, name, 0, name.length, args);
      Arrays.fill(args.array(), (byte) '?'); // a front reuses its buffer
    }

    /** The replies since the last call, line ends as {@code |}. */
    String call(String... commands) {
      Stream.of(commands).forEach(this::dispatch);
      world.run();
      String text = replies.toString().replace("\r\n", "|");
      replies.setLength(0);
      return text;
    }

    @Override
    public void writeReplies() {
      for (PendingReply next = client.replies().poll();
          next != null;
          next = client.replies().poll()) {
        replies.append(new String(next.reply, next.offset, next.length, StandardCharsets.US_ASCII));
        loop.recycle(next);
      }
    }

    @Override
    public void afterTick() {}

    @Override
    public void onTimer(long now) {}

    @Override
    public void configure(ClusterSettings settings) {}

    @Override
    public void flushSoon() {
      loop.wake();
    }

    @Override
    public void resume() {}

    @Override
    public void resumeLater() {}

    @Override
    public void closeWhenWritten() {
      closing = true;
    }

    @Override
    public void closeNow() {
      closing = true;
    }

    @Override
    public boolean isClosing() {
      return closing;
    }

    @Override
    public boolean isConnected() {
      return true;
    }

    @Override
    public boolean isInputEnded() {
      return false;
    }

    @Override
    public boolean hasGivenUp() {
      return false;
    }

    @Override
    public boolean isLocal() {
      return true;
    }

    @Override
    public void limitInput(boolean anonymous) {}

    @Override
    public long unsentBytes() {
      return 0;
    }

    @Override
    public long queryBytes() {
      return 0;
    }

    @Override
    public @Nullable UnaryOperator<byte[]> rendering() {
      return null;
    }
  }

  @Test
  void repliesOfGroupsAndOfTheRouterKeepTheOrderOfTheCommands() {
    assertEquals("+OK|+PONG|:2|$1|2|", new Caller().call("SET k 1", "PING", "INCR k", "GET k"));
    assertEquals("$1|2|", world.client().send("GET k\r\n").replies());
  }

  @Test
  void theGateRejectsWithoutExecuting() {
    Caller caller = new Caller();
    assertEquals("-ERR wrong number of arguments for 'get' command|", caller.call("GET"));
    assertTrue(caller.call("CONSISTENCY ANY SET k 1").startsWith("-ERR ANY is for reads: 'set'"));
    assertEquals(
        "+OK|+QUEUED|-ERR CLIENT SESSION inside MULTI is not allowed|"
            + "-EXECABORT Transaction discarded because of previous errors.|",
        caller.call("MULTI", "SET k 1", "CLIENT SESSION s", "EXEC"));
    assertEquals(0, world.carriedOut());
  }

  @Test
  void theLoginIsCheckedBeforeTheTransaction() {
    Caller caller = new Caller();
    caller.client.state().become(Account.OPEN_DEFAULT, ClientState.Standing.ANONYMOUS);
    caller.client.transaction().open(caller.client.state().permissions());
    assertEquals("-NOAUTH Authentication required.|", caller.call("CLIENT SESSION s"));
  }

  @Test
  void aHeldRequestOutlivesTheReusedOneAndItsBuffer() {
    Caller paused = new Caller();
    Caller other = new Caller();
    world.answering(false);
    assertEquals("", paused.call("SET k 1", "CLIENT TRACKING OFF"));
    assertTrue(paused.client.mustPause());
    assertEquals("$5|other|", other.call("ECHO other"));

    world.answering(true);
    assertEquals("+OK|+OK|", paused.call());
    assertFalse(paused.client.mustPause());
  }

  @Test
  void itIsListedAndCountedUntilItCloses() {
    Caller caller = new Caller();
    FrontClient resp = world.client();
    assertTrue(resp.send("CLIENT LIST\r\n").replies().contains("addr=caller:1"));
    assertEquals(":1|", resp.send("CLIENT KILL ADDR caller:1\r\n").replies());
    assertTrue(caller.isClosing());

    caller.client.close();
    assertEquals(1, world.clients());
    assertFalse(resp.send("CLIENT LIST\r\n").replies().contains("addr=caller:1"));
  }
}

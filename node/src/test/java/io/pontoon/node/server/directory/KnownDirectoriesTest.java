package io.pontoon.node.server.directory;

import static org.junit.jupiter.api.Assertions.assertFalse;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.pontoon.common.net.PeerChannel;
import io.pontoon.common.protocol.Hello;
import org.junit.jupiter.api.Test;

final class KnownDirectoriesTest {
  private static final class Peer implements PeerChannel {
    private boolean open = true;

    @Override
    public Hello hello() {
      return new Hello(Hello.Role.ROUTER, 1, "test");
    }

    @Override
    public boolean isWritable() {
      return open;
    }

    @Override
    public boolean isOpen() {
      return open;
    }

    @Override
    public void send(ByteBuf frame) {
      frame.release();
    }

    @Override
    public ByteBufAllocator alloc() {
      return ByteBufAllocator.DEFAULT;
    }

    @Override
    public void close() {
      open = false;
    }
  }

  /**
   * The connection must be closed without an exception, which would end the lane and with it the
   * process.
   */
  @Test
  void aPeerThatIsNoNodeLosesItsConnection() {
    Peer router = new Peer();

    assertFalse(new KnownDirectories().isListenedTo(router));
    assertFalse(router.isOpen());
  }
}

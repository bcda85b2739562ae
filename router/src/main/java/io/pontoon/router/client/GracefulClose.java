package io.pontoon.router.client;

import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.socket.DuplexChannel;
import io.pontoon.common.tls.TlsLayer;

/**
 * Closes one connection without losing replies. The client may have closed its output and read on,
 * as {@code nc -N} does, or get a last reply and be disconnected. Either way it gets all its
 * replies, within a time limit.
 */
final class GracefulClose {
  /** Time limit without progress: no command got its reply and the client has read none. */
  private static final long STUCK_NANOS = 60_000_000_000L;

  /** Time limit from the last reply until the client closes. */
  private static final long LINGER_NANOS = 10_000_000_000L;

  /** The same when the router is about to stop. */
  private static final long LINGER_STOPPING_NANOS = 500_000_000L;

  private boolean inputEnded;
  private boolean lingering;
  private long owed = -1;
  private long since;

  /** The client sends nothing more. A full close looks the same until something is written. */
  void inputEnded() {
    inputEnded = true;
  }

  boolean isInputEnded() {
    return inputEnded;
  }

  /** Whether the last reply was written. */
  boolean isLingering() {
    return lingering;
  }

  /**
   * After the last reply: shuts down the output and waits for the client to close. Closing while it
   * still sends would reset the connection, and the last replies would be lost.
   */
  void linger(ChannelHandlerContext context) {
    if (inputEnded || !(context.channel() instanceof DuplexChannel duplex)) {
      context.close();
      return;
    }
    lingering = true;
    owed = -1;
    TlsLayer.closeOutput(duplex, duplex::shutdownOutput);
    context.channel().config().setAutoRead(true);
  }

  /**
   * Whether the time limit has passed.
   *
   * @param left replies and bytes that remain; any change restarts the time limit
   */
  boolean isOverdue(long left, long now, boolean stopping) {
    if (left != owed) {
      owed = left;
      since = now;
    }
    long most = !lingering ? STUCK_NANOS : stopping ? LINGER_STOPPING_NANOS : LINGER_NANOS;
    return now - since >= most;
  }
}

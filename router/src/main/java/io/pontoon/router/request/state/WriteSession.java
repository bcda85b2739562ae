package io.pontoon.router.request.state;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.Trait;
import io.pontoon.router.script.ScriptCatalog;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.TreeMap;

/**
 * A client's session as one connection has it: {@code CLIENT SESSION}. Each of its writes has the
 * next number, whatever is answered to it; a transaction has one. Writes that were carried out on
 * an earlier connection are known, with their replies, from the moment when this one took the
 * session.
 */
public final class WriteSession {
  /** By which the nodes know the session. */
  private final byte[] key;

  /** By which they know the connection. */
  private final long connection;

  /** What they have kept of each write that may be sent again. */
  private final TreeMap<Long, byte[]> done = new TreeMap<>();

  private boolean open;
  private long next = 1;

  /** When the nodes last heard of it, monotonic nanoseconds. */
  public long usedAt;

  public WriteSession(byte[] key, long connection) {
    this.key = key;
    this.connection = connection;
  }

  public byte[] key() {
    return key;
  }

  public long connection() {
    return connection;
  }

  /** Whether the connection has the session; its writes are refused before. */
  public boolean isOpen() {
    return open;
  }

  /** The connection has the session now, and its first write this number. */
  public void open(long number) {
    open = true;
    next = number;
  }

  /** The write with this number was carried out before. */
  public void isDone(long number, byte[] kept) {
    done.put(number, kept);
  }

  /** Whether the next write, or one behind it, was carried out on an earlier connection. */
  public boolean isCatchingUp() {
    return done.ceilingKey(next) != null;
  }

  /** Whether the next write itself was executed before, so that it will not be executed now. */
  public boolean isNextDone() {
    return done.containsKey(next);
  }

  /** Whether a command that has arrived is a write with a number of its own. */
  public static boolean counts(CommandSpec spec, boolean queued) {
    return spec.has(Trait.EXECUTES_QUEUE) || isWrite(spec) && !queued;
  }

  /** Whether the command may change keys. */
  public static boolean isWrite(CommandSpec spec) {
    return ScriptCatalog.isInvocation(spec)
        ? !spec.has(CommandSpec.Flag.READONLY)
        : spec.isWrite() && spec.route() != CommandSpec.Route.ROUTER;
  }

  /** The next write's number. */
  public long take() {
    return next++;
  }

  /**
   * The reply to a write that was carried out before; null when it was not.
   *
   * @param digest of the command that has the number now
   */
  public byte[] reply(long number, long digest, boolean resp3) {
    byte[] kept = done.remove(number);
    done.headMap(number).clear();
    if (kept == null) {
      return null;
    }
    int protocol = kept[Long.BYTES];
    if (ByteBuffer.wrap(kept).getLong() != digest) {
      return error("ERR another command was executed with the number " + number);
    }
    if (protocol == 0) {
      return error("ERR the write was executed before; its reply was not kept");
    }
    return protocol == (resp3 ? 3 : 2)
        ? Arrays.copyOfRange(kept, Long.BYTES + 1, kept.length)
        : error("ERR the write was executed before, and answered in RESP" + protocol);
  }

  private static byte[] error(String text) {
    return ("-" + text + "\r\n").getBytes(java.nio.charset.StandardCharsets.US_ASCII);
  }
}

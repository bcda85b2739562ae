package io.pontoon.router.client;

import io.netty.buffer.ByteBuf;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.RespReader;
import io.pontoon.common.resp.RespReader.Outcome;
import io.pontoon.router.cluster.reply.LargeLimits;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.concurrent.CompletableFuture;

/**
 * One client's received commands that were not executed yet. Bytes that come while it is paused are
 * kept in pieces, each freed when it has been parsed: so a pipeline of any length is copied once
 * and freed step by step.
 */
final class ClientInput {
  private static final byte[] NOTHING = {};
  private static final int PIECE_MAX = 64 << 10;
  private static final int REPEATED_BYTES_MAX = 1 << 10;

  /** {@code bytes[0 .. length)}. */
  private static final class Piece {
    final byte[] bytes;
    int length;

    Piece(int size) {
      bytes = new byte[size];
    }
  }

  private final Connections connections;
  private final RespReader.Budget budget;
  private final RespReader reader;
  private final ArrayDeque<Piece> pieces = new ArrayDeque<>(0);
  private long waiting;

  ClientInput(Connections connections, ClientConnection client) {
    this.connections = connections;
    this.budget =
        new RespReader.Budget() {
          @Override
          public boolean take(long bytes) {
            return connections.takeQueryBytes(client, bytes);
          }

          @Override
          public boolean takeLarge(long bytes) {
            LargeLimits large = connections.loop().clusterClient().large();
            if (bytes < 0) {
              large.giveBack(-bytes);
            }
            boolean isTaken = bytes < 0 || large.take(bytes);
            if (!isTaken && large.couldTake(bytes)) {
              large.refused(connections.loop().now());
            }
            return isTaken;
          }

          @Override
          public CompletableFuture<byte[]> allocate(int length) {
            CompletableFuture<byte[]> array = LargeLimits.allocate(length);
            var _ = array.thenRun(() -> connections.loop().scheduler().execute(client::readOn));
            return array;
          }
        };
    this.reader = new RespReader(connections.loop().limits().reader(), budget);
  }

  /**
   * Feeds bytes to the parser; then call {@link #next} until there is no command, or {@link
   * #pause}.
   */
  void feed(ByteBuf from) {
    int length = from.readableBytes();
    byte[] scratch = connections.scratch(length);
    from.readBytes(scratch, 0, length);
    reader.feed(scratch, 0, length);
  }

  /** Keeps bytes that come during a pause; returns false when they exceed a limit. */
  boolean keep(ByteBuf from) {
    if (waiting + from.readableBytes() > connections.loop().limits().reader().bufferMax()) {
      return false;
    }
    Piece last = pieces.peekLast();
    while (from.isReadable()) {
      if (last == null || last.length == last.bytes.length) {
        int size = (int) Math.max(from.readableBytes(), Math.min(waiting, PIECE_MAX));
        if (!budget.take(size)) {
          return false;
        }
        last = new Piece(size);
        pieces.addLast(last);
      }
      int count = Math.min(from.readableBytes(), last.bytes.length - last.length);
      from.readBytes(last.bytes, last.length, count);
      last.length += count;
      waiting += count;
    }
    return true;
  }

  /** See {@link RespReader#next}; {@code NEED_MORE} only when nothing more waits. */
  Outcome next(Args args) {
    Outcome outcome = reader.next(args);
    while (outcome == Outcome.NEED_MORE && waiting > 0) {
      Piece piece = poll();
      reader.feed(piece.bytes, 0, piece.length);
      outcome = reader.next(args);
    }
    return outcome;
  }

  /** The command that {@link #next} found; its name is in the array of its arguments. */
  RespReader command() {
    return reader;
  }

  /** The current command as it was sent; empty if it is too long to look for its copies. */
  byte[] raw() {
    return reader.raw(REPEATED_BYTES_MAX);
  }

  /** How many exact copies of a command have arrived behind the current one, up to {@code max}. */
  int repeats(byte[] command, int max) {
    ByteBuffer behind = reader.unread();
    Iterator<Piece> rest = pieces.iterator();
    int matched = 0;
    while (matched < max * command.length) {
      if (!behind.hasRemaining() && rest.hasNext()) {
        Piece piece = rest.next();
        behind = ByteBuffer.wrap(piece.bytes, 0, piece.length);
      } else if (behind.hasRemaining() && behind.get() == command[matched % command.length]) {
        matched++;
      } else {
        break;
      }
    }
    return matched == 0 ? 0 : matched / command.length;
  }

  /** Whether a part of a command has come, and its rest has not. */
  boolean isWithinCommand() {
    return waiting > 0 || reader.isWithinCommand();
  }

  void pause() {
    reader.pause();
  }

  /** After a pause, before {@link #next}. */
  void resume() {
    reader.feed(NOTHING, 0, 0);
  }

  /** Bytes that came during a pause. */
  long waitingBytes() {
    return waiting;
  }

  /** All bytes in memory. */
  long bytes() {
    return waiting + reader.heldBytes();
  }

  /** Those that count for the loop's limit; a large command has a limit of its own. */
  long countedBytes() {
    return reader.holdsLarge() ? waiting : bytes();
  }

  /** Drops everything. */
  void close() {
    while (!pieces.isEmpty()) {
      poll();
    }
    reader.close();
  }

  private Piece poll() {
    Piece first = pieces.pollFirst();
    budget.take(-first.bytes.length);
    waiting -= first.length;
    return first;
  }
}

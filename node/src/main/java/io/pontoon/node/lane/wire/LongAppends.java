package io.pontoon.node.lane.wire;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.pontoon.common.protocol.Frame;
import io.pontoon.node.raft.Entry;
import io.pontoon.node.raft.Message;
import io.pontoon.node.raft.Message.Append;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.List;

/**
 * Appends whose one entry is longer than what a message usually carries. They leave in pieces, a
 * few in each cycle of the lane, so that heartbeats and all that other groups say pass between
 * them: behind megabytes in one go followers would miss their leader, and leaders their majority.
 *
 * <p>Only the entries of one group must not overtake each other, or the follower would refuse them
 * and have everything sent again. So later ones wait here too. A heartbeat passes, but does not
 * speak of entries that are still here: like one to a follower of whose log nothing is known, it
 * speaks of the log's beginning, where all logs are equal.
 *
 * <p>What waits is bounded by the window of unanswered Appends. What is lost with a connection is
 * noticed by the next heartbeat, as ever.
 */
public final class LongAppends {
  /** For each node and cycle: about as much as a lane copies in the time of one short write. */
  private static final int PIECES_A_CYCLE = 4;

  private record Waiting(int group, Append message) {}

  /** What waits for one node, in order. */
  private static final class Line {
    final int node;
    final ArrayDeque<Waiting> waiting = new ArrayDeque<>();

    /** Of the first one's entry. */
    int sentBytes;

    Line(int node) {
      this.node = node;
    }

    boolean holds(int group) {
      for (Waiting one : waiting) {
        if (one.group == group) {
          return true;
        }
      }
      return false;
    }

    void next() {
      waiting.remove();
      sentBytes = 0;
    }
  }

  private final ByteBufAllocator allocator;
  private final PeerLinks links;
  private Line[] lines = {};

  /** Appends that wait, for all nodes together. */
  private int count;

  public LongAppends(ByteBufAllocator allocator, PeerLinks links) {
    this.allocator = allocator;
    this.links = links;
  }

  /** Returns what is to be sent now in the message's place; null when the message waits here. */
  public Message pass(int node, int group, Message message) {
    if (!(message instanceof Append append)) {
      return message;
    }
    boolean behind = count > 0 && node < lines.length && lines[node].holds(group);
    if (append.entries().isEmpty()) {
      return behind ? withoutLog(append) : append;
    }
    if (!behind && !isLong(append)) {
      return append;
    }
    for (int known = lines.length; node >= lines.length; known++) {
      lines = Arrays.copyOf(lines, known + 1);
      lines[known] = new Line(known);
    }
    lines[node].waiting.add(new Waiting(group, append));
    count++;
    return null;
  }

  private static Append withoutLog(Append heartbeat) {
    return new Append(
        heartbeat.from(), heartbeat.to(), heartbeat.term(), 0, 0, List.of(), 0, heartbeat.round());
  }

  private boolean isLong(Append append) {
    Entry first = append.entries().getFirst();
    return append.entries().size() == 1
        && first.kind() == Entry.Kind.COMMANDS
        && first.payload().length > links.messageBytes();
  }

  /** Sends the next pieces to each node that takes them. Called at the end of each cycle. */
  public void flush() {
    for (int i = 0; count > 0 && i < lines.length; i++) {
      Line line = lines[i];
      if (!links.isUp(line.node)) {
        count -= line.waiting.size();
        line.waiting.clear();
        line.sentBytes = 0;
      }
      for (int sent = 0;
          sent < PIECES_A_CYCLE && !line.waiting.isEmpty() && links.takesBulk(line.node);
          sent++) {
        sendNext(line);
      }
    }
  }

  private void sendNext(Line line) {
    Waiting first = line.waiting.element();
    Append message = first.message;
    ByteBuf frame;
    if (isLong(message)) {
      int length = message.entries().getFirst().payload().length;
      int piece = Math.min(length - line.sentBytes, Math.max(1, links.messageBytes() / 4));
      frame = Frame.begin(allocator, Frame.RAFT_PIECE, RaftWire.PIECE_HEADER + piece);
      RaftWire.writePiece(frame, first.group, message, line.sentBytes, piece);
      line.sentBytes += piece;
      if (line.sentBytes == length) {
        line.next();
        count--;
      }
    } else {
      frame = Frame.begin(allocator, Frame.RAFT, RaftWire.sizeBound(message));
      RaftWire.write(frame, first.group, message);
      line.next();
      count--;
    }
    links.sendBulk(line.node, Frame.finish(frame));
  }
}

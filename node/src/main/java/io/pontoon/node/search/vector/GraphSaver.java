package io.pontoon.node.search.vector;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Writes a graph in pieces, each of which takes well under a millisecond. */
@NullMarked
public final class GraphSaver extends GraphTransfer {
  private static final int PIECE_BYTES = 64 * 1024;

  private final Links links;
  private final int end;
  private final int[] targets;
  private byte kind = HEADER;
  private int next;

  GraphSaver(Graph graph) {
    super(graph);
    links = graph.links();
    end = graph.nodes().nodeLimit();
    targets = new int[links.capacity(0)];
  }

  /** The next piece, or null once the transfer has ended. */
  public byte @Nullable [] next() {
    if (!isOpen()) {
      return null;
    }
    int largestRecord = (Links.MAX_LEVEL + 2) * (targets.length + 2) * Integer.BYTES;
    ByteBuffer piece = ByteBuffer.allocate(PIECE_BYTES + largestRecord).put(kind);
    switch (kind) {
      case HEADER -> {
        piece.putInt(links.capacity(1)).putInt(end);
        kind = NODES;
      }
      case END -> close();
      default -> writeRecords(piece);
    }
    return Arrays.copyOf(piece.array(), piece.position());
  }

  private void writeRecords(ByteBuffer piece) {
    int stop = Math.min(end, next + PIECE_BYTES);
    for (; next < stop && piece.position() < PIECE_BYTES; next++) {
      int level = links.level(next);
      if (level < 0) {
        continue;
      }
      piece.putInt(next);
      if (kind == NODES) {
        // A half-linked node gets a hash that matches nothing, so that it is inserted again.
        piece.put((byte) level).putLong(next == graph.inserting() ? 0 : links.hash(next));
      } else {
        writeLinks(piece, level);
      }
    }
    if (next == end) {
      next = 0;
      kind++;
    }
  }

  private void writeLinks(ByteBuffer piece, int highest) {
    for (int level = 0; level <= highest; level++) {
      int count = links.read(next, level, targets);
      piece.putShort((short) count);
      for (int i = 0; i < count; i++) {
        piece.putInt(targets[i]);
      }
    }
  }
}

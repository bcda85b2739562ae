package io.pontoon.tests.scale;

import io.pontoon.common.protocol.Frame;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/** Counts the frames that each node sends and receives, and the bytes that router loops receive. */
@NullMarked
public final class Traffic {
  /** The value that represents a router in place of a node's ID. */
  public static final int ROUTER = 0;

  private long[] frames = {};
  private long[] bytes = {};
  private long routerBytes;

  /** Counts a sent frame of this length. */
  public void count(int from, int to, byte kind, int length) {
    add(from, length);
    add(to, length);
    if (to == ROUTER && kind != Frame.GOSSIP) {
      routerBytes += length;
    }
  }

  private void add(int node, int length) {
    if (node >= frames.length) {
      frames = Arrays.copyOf(frames, 2 * node + 1);
      bytes = Arrays.copyOf(bytes, frames.length);
    }
    frames[node]++;
    bytes[node] += length;
  }

  long frames(int node) {
    return node < frames.length ? frames[node] : 0;
  }

  long bytes(int node) {
    return node < bytes.length ? bytes[node] : 0;
  }

  /**
   * The bytes that router loops have received. Excludes gossip, which belongs to the router's
   * process and not to a loop.
   */
  long routerBytes() {
    return routerBytes;
  }
}

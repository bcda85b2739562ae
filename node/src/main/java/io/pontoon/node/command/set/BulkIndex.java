package io.pontoon.node.command.set;

import io.pontoon.common.resp.RespWriter;
import io.pontoon.node.store.Keyspace;
import java.util.Arrays;

/**
 * Finds strings in a reply that is being written, so that none comes twice. A table of places in
 * the reply, open addressing: 16 to 32 bytes for each string, which itself is there once.
 */
final class BulkIndex {
  private static final int EMPTY = -1;

  private final Keyspace keyspace;
  private final RespWriter reply;
  private int[] places = new int[64];
  private int[] lengths = new int[64];
  private int count;

  BulkIndex(Keyspace keyspace, RespWriter reply) {
    this.keyspace = keyspace;
    this.reply = reply;
    Arrays.fill(places, EMPTY);
  }

  /** Returns whether the string is new; then it must be written to the reply at once. */
  boolean add(byte[] string, int length) {
    if (2 * count >= places.length) {
      grow();
    }
    int slot = slot(string, 0, length);
    if (places[slot] != EMPTY) {
      return false;
    }
    places[slot] = reply.length() + head(length);
    lengths[slot] = length;
    count++;
    return true;
  }

  /** The length of what stands in front of a string: $, its length and the end of the line. */
  private static int head(int length) {
    int digits = 1;
    for (int rest = length / 10; rest > 0; rest /= 10) {
      digits++;
    }
    return digits + 3;
  }

  private int slot(byte[] string, int offset, int length) {
    int mask = places.length - 1;
    int slot = (int) keyspace.hash(string, offset, length) & mask;
    while (places[slot] != EMPTY && !isAt(slot, string, offset, length)) {
      slot = slot + 1 & mask;
    }
    return slot;
  }

  private void grow() {
    int[] before = places;
    int[] itsLengths = lengths;
    places = new int[2 * before.length];
    lengths = new int[2 * before.length];
    Arrays.fill(places, EMPTY);
    for (int i = 0; i < before.length; i++) {
      if (before[i] != EMPTY) {
        int slot = slot(reply.array(), before[i], itsLengths[i]);
        places[slot] = before[i];
        lengths[slot] = itsLengths[i];
      }
    }
  }

  private boolean isAt(int slot, byte[] string, int offset, int length) {
    int at = places[slot];
    return lengths[slot] == length
        && Arrays.equals(reply.array(), at, at + length, string, offset, offset + length);
  }
}

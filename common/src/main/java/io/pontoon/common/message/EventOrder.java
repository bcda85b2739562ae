package io.pontoon.common.message;

import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.KeyCursor;
import io.pontoon.common.resp.Args;
import io.pontoon.common.ring.PrefixRules;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;

/**
 * The order in which a transaction over several groups writes its keys, so that its keyspace events
 * can be published in Redis's order. The router lists the slot of each written key of each command,
 * and sends that with the commit; a group takes, for each key that its part writes, the next place
 * of the key's slot.
 */
public final class EventOrder {
  private final ByteWriter slots = new ByteWriter(0);

  /** Appends the keys that a command writes. */
  public void add(CommandSpec spec, Args args, PrefixRules rules) {
    List<Integer> written = new ArrayList<>();
    KeyCursor keys = new KeyCursor();
    for (keys.reset(spec, args); spec.isWrite() && keys.next(); ) {
      if (keys.spec().isWritten()) {
        written.add(keys.slot(rules));
      }
    }
    boolean pushesFirst = spec.name().endsWith("lmove") || spec.name().endsWith("rpoplpush");
    for (int slot : pushesFirst ? written.reversed() : written) {
      slots.putByte(slot >>> 8);
      slots.putByte(slot);
    }
  }

  /** Appends another order. */
  public void add(EventOrder later) {
    for (byte each : later.encode()) {
      slots.putByte(each);
    }
  }

  public void clear() {
    slots.clear();
  }

  public byte[] encode() {
    return slots.toBytes();
  }

  /** The places of each slot in an encoded order, ascending. */
  public static Map<Integer, Queue<Integer>> places(byte[] encoded) {
    Map<Integer, Queue<Integer>> places = new LinkedHashMap<>();
    ByteBuffer slots = ByteBuffer.wrap(encoded);
    for (int place = 0; slots.remaining() >= Short.BYTES; place++) {
      places.computeIfAbsent((int) slots.getShort(), slot -> new ArrayDeque<>()).add(place);
    }
    return places;
  }
}

package io.pontoon.node.legacy;

import io.pontoon.common.codec.ByteReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/** The numbered fields of a message in Protostuff's encoding, where nested messages are groups. */
@NullMarked
final class LegacyMessage {
  private static final int VARINT = 0;
  private static final int FIXED_64 = 1;
  private static final int BYTES = 2;
  private static final int GROUP_START = 3;
  private static final int GROUP_END = 4;

  private final Map<Integer, Long> numbers = new HashMap<>();
  private final Map<Integer, byte[]> strings = new HashMap<>();
  private final Map<Integer, List<LegacyMessage>> nested = new HashMap<>();

  /** Reads to the end of the input or of the current group. */
  LegacyMessage(ByteReader in) {
    while (in.hasMore()) {
      int tag = (int) in.nextVarint();
      int field = tag >>> 3;
      switch (tag & 7) {
        case VARINT -> numbers.put(field, in.nextVarint());
        case FIXED_64 -> numbers.put(field, littleEndian(in));
        case BYTES -> strings.put(field, in.nextSized());
        case GROUP_START ->
            nested.computeIfAbsent(field, _ -> new ArrayList<>()).add(new LegacyMessage(in));
        case GROUP_END -> {
          return;
        }
        default -> throw new IllegalArgumentException("a cluster map has the field tag " + tag);
      }
    }
  }

  private static long littleEndian(ByteReader in) {
    long number = 0;
    for (int i = 0; i < Long.BYTES; i++) {
      number |= (in.nextByte() & 0xffL) << (8 * i);
    }
    return number;
  }

  /** A numeric field's value; 0 if the field is absent. */
  long number(int field) {
    return numbers.getOrDefault(field, 0L);
  }

  int integer(int field) {
    return (int) number(field);
  }

  byte[] bytes(int field) {
    return strings.getOrDefault(field, new byte[0]);
  }

  String text(int field) {
    return new String(bytes(field), StandardCharsets.UTF_8);
  }

  List<LegacyMessage> all(int field) {
    return nested.getOrDefault(field, List.of());
  }
}

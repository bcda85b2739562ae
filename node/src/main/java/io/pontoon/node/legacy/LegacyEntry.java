package io.pontoon.node.legacy;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/**
 * Reads the sections of a log entry in the first format. Numbers are big-endian.
 *
 * <pre>
 *   version 1 | flags 1 | stamp 8 | seed 8 | sections
 *
 *   BATCH:    1 | session 8 | seq 8 | acked 8 | count 4 | length 4 | commands
 *   ROUTED:   5 | session 8 | seq 8 | acked 8 | epoch 8 | count 4 | length 4 | commands
 *   SWEEP:    2 | count 4 | length 4 | keys
 *   CHECKSUM: 4
 *   MAP 3, SLOT 6, MAP_PATCH 7: kind | length 4 | content
 * </pre>
 */
@NullMarked
final class LegacyEntry {
  private static final byte BATCH = 1;
  private static final byte SWEEP = 2;
  private static final byte MAP = 3;
  private static final byte CHECKSUM = 4;
  private static final byte ROUTED = 5;
  private static final byte SLOT = 6;
  private static final byte MAP_PATCH = 7;

  /** A section's meaning. */
  enum Kind {
    BATCH,
    SWEEP,
    MAP,
    SLOT,
    MAP_PATCH
  }

  /**
   * One section. The numbers are 0 unless it is a batch.
   *
   * @param epoch the epoch of the map that was used to route the batch
   */
  record Section(Kind kind, long session, long seq, long acked, long epoch, ByteBuffer content) {
    Section(Kind kind, ByteBuffer content) {
      this(kind, 0, 0, 0, 0, content);
    }

    byte[] bytes() {
      byte[] bytes = new byte[content.remaining()];
      content.get(0, bytes);
      return bytes;
    }
  }

  final boolean overMemory;
  final long stamp;
  final long seed;

  /** Omits checksum requests, because they change no state. */
  final List<Section> sections = new ArrayList<>();

  LegacyEntry(byte[] payload) {
    ByteBuffer in = ByteBuffer.wrap(payload);
    if (in.get() != 1) {
      throw new IllegalArgumentException("a log entry has an unknown version");
    }
    overMemory = (in.get() & 1) != 0;
    stamp = in.getLong();
    seed = in.getLong();
    while (in.hasRemaining()) {
      byte kind = in.get();
      if (kind != CHECKSUM) {
        sections.add(section(kind, in));
      }
    }
  }

  private static Section section(byte kind, ByteBuffer in) {
    return switch (kind) {
      case BATCH, ROUTED ->
          new Section(
              Kind.BATCH,
              in.getLong(),
              in.getLong(),
              in.getLong(),
              kind == ROUTED ? in.getLong() : Long.MAX_VALUE,
              counted(in));
      case SWEEP -> new Section(Kind.SWEEP, counted(in));
      case MAP -> new Section(Kind.MAP, sized(in));
      case SLOT -> new Section(Kind.SLOT, sized(in));
      case MAP_PATCH -> new Section(Kind.MAP_PATCH, sized(in));
      default -> throw new IllegalArgumentException("a log entry has a section of kind " + kind);
    };
  }

  private static ByteBuffer counted(ByteBuffer in) {
    in.getInt();
    return sized(in);
  }

  /** Reads a four-byte length and then that many bytes. */
  static ByteBuffer sized(ByteBuffer in) {
    int length = in.getInt();
    ByteBuffer content = in.slice(in.position(), length);
    in.position(in.position() + length);
    return content;
  }
}

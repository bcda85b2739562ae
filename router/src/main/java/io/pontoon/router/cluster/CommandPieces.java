package io.pontoon.router.cluster;

import io.pontoon.common.codec.Varint;
import io.pontoon.common.command.wire.CommandCodec;
import io.pontoon.common.resp.Args;
import org.jspecify.annotations.NullMarked;

/** Produces any range of a command as {@link CommandCodec} writes it, without encoding the rest. */
@NullMarked
final class CommandPieces {
  private final Args args;
  private final byte[] head = new byte[3 + Varint.BYTES_MAX];
  private final byte[] number = new byte[Varint.BYTES_MAX];
  private final int headLength;
  private final int length;

  /**
   * The index of the argument in which the last copied range ended, and that argument's offset in
   * the encoded command.
   */
  private int argument;

  private int argumentAt;

  /** {@code args} must not change, and must be shorter than 2 GB when encoded. */
  CommandPieces(int id, int flags, Args args) {
    this.args = args;
    CommandCodec.write(head, 0, id, flags, new Args());
    this.headLength = Varint.write(head, 3, args.count());
    this.argumentAt = headLength;
    int all = headLength;
    for (int i = 0; i < args.count(); i++) {
      all += Varint.size(args.length(i)) + args.length(i);
    }
    this.length = all;
  }

  int length() {
    return length;
  }

  /** Copies {@code count} bytes from {@code offset} on. Quickest for ranges in ascending order. */
  void copy(int offset, int count, byte[] to, int at) {
    if (offset < argumentAt) {
      argument = 0;
      argumentAt = headLength;
    }
    Range range = new Range(offset, offset + count, to, at);
    range.take(head, 0, headLength, 0);
    for (; argument < args.count(); argument++) {
      int size = args.length(argument);
      int bytesAt = argumentAt + Varint.write(number, 0, size);
      range.take(number, 0, bytesAt - argumentAt, argumentAt);
      range.take(args.array(), args.offset(argument), size, bytesAt);
      if (bytesAt + size >= offset + count) {
        return;
      }
      argumentAt = bytesAt + size;
    }
  }

  @SuppressWarnings("ArrayRecordComponent")
  private record Range(int start, int end, byte[] to, int at) {
    /**
     * Copies those of the given bytes that fall into the requested range. {@code place} is their
     * offset in the encoded command.
     */
    void take(byte[] from, int offset, int count, int place) {
      int first = Math.max(start, place);
      int overlap = Math.min(end, place + count) - first;
      if (overlap > 0) {
        System.arraycopy(from, offset + first - place, to, at + first - start, overlap);
      }
    }
  }
}

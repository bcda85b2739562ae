package io.pontoon.common.command.wire;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * The table of the bytes that begin a {@link Signal}. They are control characters, with which no
 * RESP reply begins. Sessions and snapshots store them, so their values must never change.
 */
@NullMarked
enum Marker {
  MOVED(1, 2, in -> new Signal.Moved(in.getChar())),
  BLOCKED(2, 8, in -> new Signal.Blocked(in.getLong(), null, take(in, in.remaining()))),
  RESEND(3, 0, in -> new Signal.Resend(in.remaining() == Long.BYTES ? in.getLong() : 0)),
  CANCELLED(4, 0, _ -> new Signal.Cancelled()),
  BLOCKED_REWRITTEN(5, 12, Marker::readRewritten),
  LOCK_WAIT(6, 8, in -> new Signal.LockWait(in.getLong())),
  NEEDS_ORDER(7, 0, _ -> new Signal.NeedsOrder()),
  REFUSAL(8, 1, in -> constant(Refusal.values(), in.get())),
  SCRIPT_REFUSAL(16, 1, in -> constant(ScriptRefusal.values(), in.get())),
  PUBLISHES(17, 4, in -> new Signal.Publishes(in.getInt())),
  WATCHES_FAILED(18, 0, Marker::readWatchesFailed),
  COPYING(19, 0, _ -> new Signal.Copying()),
  NOT_TRIED(24, 0, _ -> new Signal.NotTried()),
  CHANGED(25, 0, _ -> new Signal.Changed()),
  LINKS(26, 0, in -> new Signal.NeedsOtherKeys(take(in, in.remaining()))),
  IN_PIECES(29, 14, Marker::readInPieces),
  PUSH_PROPOSED(30, 0, in -> new Signal.PushProposed(take(in, in.remaining()))),
  TOKEN_RETURNED(31, 0, _ -> new Signal.TokenReturned());

  /**
   * The signals that are RESP errors, by their text. A signal that the router does not handle
   * reaches the client as that error.
   */
  static final Map<String, Signal> ERRORS =
      Map.of(
          Signal.NeedsOtherKeys.ERROR, new Signal.NeedsOtherKeys(),
          Signal.TooLarge.VALUES, new Signal.TooLarge(Signal.TooLarge.VALUES),
          Signal.TooLarge.EXPIRING_FIELDS, new Signal.TooLarge(Signal.TooLarge.EXPIRING_FIELDS));

  private static final byte[][] ERROR_REPLIES =
      ERRORS.values().stream().map(Signal::reply).toArray(byte[][]::new);
  private static final @Nullable Marker[] BY_CODE = new Marker[' '];

  static {
    for (Marker marker : values()) {
      BY_CODE[marker.code] = marker;
    }
  }

  private final byte code;
  private final int payload;

  @SuppressWarnings("ImmutableEnumChecker") // The readers have no state.
  private final Function<ByteBuffer, @Nullable Signal> reader;

  /** {@code payload} is the size of the fixed fields that follow the byte {@code code}. */
  Marker(int code, int payload, Function<ByteBuffer, @Nullable Signal> reader) {
    this.code = (byte) code;
    this.payload = payload;
    this.reader = reader;
  }

  /** Decodes a reply that begins with a control character; null if that is not a known marker. */
  static @Nullable Signal read(byte[] reply, int offset, int length) {
    Marker marker = BY_CODE[reply[offset]];
    return marker == null || length <= marker.payload
        ? null
        : marker.reader.apply(ByteBuffer.wrap(reply, offset + 1, length - 1));
  }

  /**
   * Decodes a RESP error that is a signal; returns null, without allocating, for an ordinary error.
   */
  static @Nullable Signal readError(byte[] reply, int offset, int length) {
    for (byte[] known : ERROR_REPLIES) {
      if (Arrays.equals(reply, offset, offset + length, known, 0, known.length)) {
        return ERRORS.get(new String(known, 1, length - 3, ISO_8859_1));
      }
    }
    return null;
  }

  /** Begins a reply with room for the fixed fields, and for {@code more} bytes after them. */
  ByteBuffer begin(int more) {
    return ByteBuffer.allocate(1 + payload + more).put(code);
  }

  static byte[] error(String text) {
    return ("-" + text + "\r\n").getBytes(ISO_8859_1);
  }

  private static @Nullable Signal readRewritten(ByteBuffer in) {
    long timeoutMillis = in.getLong();
    int length = in.getInt();
    return length < 0 || length > in.remaining()
        ? null
        : new Signal.Blocked(timeoutMillis, take(in, length), take(in, in.remaining()));
  }

  private static Signal readWatchesFailed(ByteBuffer in) {
    List<Long> watches = new ArrayList<>();
    while (in.remaining() >= Long.BYTES) {
      watches.add(in.getLong());
    }
    return new Signal.WatchesFailed(watches);
  }

  private static Signal readInPieces(ByteBuffer in) {
    return new Signal.InPieces(in.getLong(), in.getInt(), in.get() != 0, in.get() != 0);
  }

  private static @Nullable Signal constant(Signal[] all, int ordinal) {
    return ordinal >= 0 && ordinal < all.length ? all[ordinal] : null;
  }

  private static byte[] take(ByteBuffer in, int length) {
    byte[] bytes = new byte[length];
    in.get(bytes);
    return bytes;
  }
}

package io.pontoon.router.status;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.Secrets;
import io.pontoon.common.protocol.SlowCall;
import io.pontoon.common.resp.Args;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/**
 * As much of a command's arguments as the slow log shows, kept until its reply tells whether it was
 * slow. Reused from command to command, so that short ones allocate nothing. Used on one loop.
 */
public final class CommandExcerpt {
  private static final int ARGUMENTS_MAX = SlowCall.ARGUMENTS_MAX;
  private static final int BYTES_MAX = SlowCall.BYTES_MAX;
  private static final int BUFFER_KEPT = 512;
  private static final byte[] EMPTY = {};
  private static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.nativeOrder());

  /** Of each argument its whole length (4 bytes), then its first bytes. */
  private byte[] buffer = EMPTY;

  /** When the reply has come the buffer has left the cache: even its length would be a miss. */
  private boolean tooLargeToKeep;

  /** Of all arguments; -1 when nothing is kept. */
  private int count = -1;

  private boolean upperCase;

  /** {@code upperCaseName}: how the client has written the command's name. */
  public void take(boolean upperCaseName, Args args) {
    upperCase = upperCaseName;
    count = args.count();
    int at = 0;
    for (int i = 0; i < Math.min(count, ARGUMENTS_MAX); i++) {
      at = put(at, args.array(), args.offset(i), args.length(i));
    }
  }

  /** The excerpt of a command that this one has held or called. */
  public CommandExcerpt ofCall(SlowCall call) {
    CommandExcerpt inner = new CommandExcerpt();
    inner.upperCase = upperCase;
    inner.count = call.count();
    int at = 0;
    for (SlowCall.Argument each : call.shown()) {
      at = inner.put(at, each.start(), 0, each.length());
    }
    return inner;
  }

  private int put(int at, byte[] from, int offset, int length) {
    int kept = Math.min(length, BYTES_MAX);
    int end = at + Integer.BYTES + kept;
    if (end > buffer.length) {
      buffer = Arrays.copyOf(buffer, Math.max(end, 2 * at));
      tooLargeToKeep = buffer.length > BUFFER_KEPT;
    }
    INT.set(buffer, at, length);
    System.arraycopy(from, offset, buffer, at + Integer.BYTES, kept);
    return end;
  }

  /** Forgets the command. */
  public void clear() {
    count = -1;
    if (tooLargeToKeep) {
      tooLargeToKeep = false;
      buffer = EMPTY;
    }
  }

  public boolean isEmpty() {
    return count < 0;
  }

  /** The command as {@code SLOWLOG GET} shows it, a character for each byte. */
  public List<String> words(CommandSpec spec) {
    List<String> words = new ArrayList<>(List.of(name(spec, upperCase)));
    int shown = count > ARGUMENTS_MAX ? ARGUMENTS_MAX - 1 : count;
    int at = 0;
    for (int i = 0; i < shown; i++) {
      int length = (int) INT.get(buffer, at);
      int kept = Math.min(length, BYTES_MAX);
      String word = new String(buffer, at + Integer.BYTES, kept, StandardCharsets.ISO_8859_1);
      words.add(kept == length ? word : word + "... (" + (length - kept) + " more bytes)");
      at += Integer.BYTES + kept;
    }
    Secrets.redact(spec, words);
    if (shown < count) {
      words.add("... (" + (count - shown) + " more arguments)");
    }
    return words;
  }

  /** The first word of a command. */
  public static String name(CommandSpec spec, boolean upperCase) {
    String name = spec.name().split("\\|", 2)[0];
    return upperCase ? name.toUpperCase(Locale.ROOT) : name;
  }
}

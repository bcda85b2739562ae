package io.pontoon.router.command.blocking;

import io.pontoon.common.command.Across;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.KeyCursor;
import io.pontoon.common.command.Trait;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.ReplyScan;
import io.pontoon.common.ring.Database;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * How to undo a blocking pop, given its reply.
 *
 * @param push the name of the command that returns the elements
 * @param counted whether the elements are in a nested array, as for BLMPOP
 * @param database that the client has selected
 */
@NullMarked
record PopForm(String push, boolean counted, int database) {
  private static final String ZADD = "zadd";
  private static final byte[] NX = "NX".getBytes(StandardCharsets.US_ASCII);

  /** The maximum size of one put-back command. Larger replies are undone by several commands. */
  private static final int COMMAND_BYTES = 256 << 10;

  /**
   * Returns how to undo this command, or null if it needs no undo. XREAD needs none because it
   * removes nothing. BLMOVE and XREADGROUP need none because their elements stay stored.
   */
  static @Nullable PopForm of(CommandSpec spec, Args args, int database) {
    if (spec.across() != Across.POP || !spec.has(CommandSpec.Flag.BLOCKING)) {
      return null;
    }
    boolean left = spec.has(Trait.NAMES_ENDS) ? isFromLeft(spec, args) : spec.has(Trait.POPS_LEFT);
    String push = !spec.group().equals("list") ? ZADD : left ? "lpush" : "rpush";
    return new PopForm(push, spec.countsKeys(), database);
  }

  private static boolean isFromLeft(CommandSpec spec, Args args) {
    int end = args.count();
    KeyCursor keys = new KeyCursor();
    for (keys.reset(spec, args); keys.next(); ) {
      end = keys.index() + 1;
    }
    return end < args.count() && args.is(end, "LEFT");
  }

  /** Whether the reply to a pop holds elements, and is not nil, an error or an internal marker. */
  static boolean hasElements(byte[] reply, int offset) {
    return reply[offset] == '*' && !ReplyScan.isNil(reply, offset);
  }

  /**
   * The arguments of the commands that return the elements, in the order in which to send them. A
   * member that was added to its sorted set again meanwhile keeps its new score.
   */
  List<Args> undo(byte[] reply, int offset) {
    int at = ReplyScan.afterLine(reply, offset);
    byte[] key = Database.named(database, ReplyScan.content(reply, at));
    at = ReplyScan.after(reply, at);
    long count = counted ? ReplyScan.number(reply, at) : 1;
    at = counted ? ReplyScan.afterLine(reply, at) : at;
    boolean scored = push.equals(ZADD);
    List<byte[]> words = new ArrayList<>();
    for (long i = 0; i < count; i++) {
      at = counted && scored ? ReplyScan.afterLine(reply, at) : at;
      for (int part = scored ? 2 : 1; part > 0; part--) {
        words.add(ReplyScan.content(reply, at));
        at = ReplyScan.after(reply, at);
      }
    }
    // Reversed, the last element that was popped comes first, and each score before its member.
    return commands(scored ? List.of(key, NX) : List.of(key), words.reversed(), scored ? 2 : 1);
  }

  private static List<Args> commands(List<byte[]> head, List<byte[]> words, int step) {
    List<Args> commands = new ArrayList<>();
    for (int next = 0; next < words.size(); ) {
      List<byte[]> command = new ArrayList<>(head);
      long bytes = 0;
      do {
        for (byte[] word : words.subList(next, next + step)) {
          command.add(word);
          bytes += word.length + Integer.BYTES;
        }
        next += step;
      } while (next < words.size() && bytes + words.get(next + step - 1).length < COMMAND_BYTES);
      commands.add(Args.of(command));
    }
    return commands;
  }
}

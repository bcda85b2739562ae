package io.pontoon.router.transaction.transfer;

import io.pontoon.common.command.Across;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.KeyCursor;
import io.pontoon.common.command.Trait;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.ReplyScan;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.router.scatter.Part;
import io.pontoon.router.scatter.TransactionParts;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Commands over several groups that take single elements, so that no whole value need travel: the
 * groups hold the keys and are asked a question each, and the answers tell what is to be done.
 */
public final class ElementPlan implements Transfer {
  private static final Pattern TIMEOUT =
      Pattern.compile("[0-9]{1,10}(\\.[0-9]{0,20})?([eE]-?[0-4])?");
  private static final Pattern COUNT = Pattern.compile("[1-9][0-9]{0,17}");

  private final CommandTable table;
  private final CommandSpec spec;
  private final Args args;
  private final TransactionParts parts;
  private final RespWriter writer;
  private final KeyCursor keys = new KeyCursor();

  ElementPlan(
      CommandTable table, CommandSpec spec, Args args, TransactionParts parts, boolean resp3) {
    this.table = table;
    this.spec = spec;
    this.args = args;
    this.parts = parts;
    this.writer = new RespWriter(64).protocol(resp3);
  }

  private CommandSpec row(String name) {
    byte[] bytes = name.getBytes(StandardCharsets.US_ASCII);
    return table.find(bytes, 0, bytes.length);
  }

  private static Args args(byte[]... words) {
    return Args.of(List.of(words));
  }

  /** Whether the command is one of these, and written so that it can be carried out. */
  static boolean takes(CommandSpec spec, Args args) {
    return isPop(spec)
        || spec.across() == Across.MOVE_MEMBER
        || from(spec, args) != null && isWellFormed(spec, args);
  }

  /** Whether commands of this row are such. */
  public static boolean takesElements(CommandSpec spec) {
    return spec.across() == Across.MOVE_MEMBER
        || spec.across() == Across.MOVE_ELEMENT
        || isPop(spec);
  }

  /** Whether the command pops from the first of its keys that is there. */
  private static boolean isPop(CommandSpec spec) {
    return spec.across() == Across.POP;
  }

  /** From which end LMOVE and its kind take: "lpop" or "rpop"; null for all else. */
  private static String from(CommandSpec spec, Args args) {
    if (spec.across() != Across.MOVE_ELEMENT) {
      return null;
    }
    if (!spec.has(Trait.NAMES_ENDS)) {
      return "rpop";
    }
    return !isEnd(args, 2) || !isEnd(args, 3) ? null : args.is(2, "LEFT") ? "lpop" : "rpop";
  }

  private static boolean isEnd(Args args, int i) {
    return args.is(i, "LEFT") || args.is(i, "RIGHT");
  }

  private static String to(CommandSpec spec, Args args) {
    return spec.has(Trait.NAMES_ENDS) && args.is(3, "RIGHT") ? "rpush" : "lpush";
  }

  @Override
  public boolean expectsErrors() {
    return true;
  }

  @Override
  public void ask() {
    parts.clearCommands();
    if (isPop(spec)) {
      for (keys.reset(spec, args); keys.next(); ) {
        byte[] key = args.bytes(keys.index());
        parts.partOf(key).commands.add(row("exists"), args(key));
      }
    } else if (spec.across() == Across.MOVE_MEMBER) {
      parts.partOf(args.bytes(0)).commands.add(row("exists"), args(args.bytes(0)));
      parts
          .partOf(args.bytes(0))
          .commands
          .addOwn(row("sismember"), 0, args(args.bytes(0), args.bytes(2)));
      parts.partOf(args.bytes(1)).commands.add(row("scard"), args(args.bytes(1)));
    } else {
      byte[] end =
          (from(spec, args).equals("lpop") ? "0" : "-1").getBytes(StandardCharsets.US_ASCII);
      parts.partOf(args.bytes(0)).commands.add(row("lindex"), args(args.bytes(0), end));
      parts.partOf(args.bytes(1)).commands.add(row("llen"), args(args.bytes(1)));
    }
  }

  @Override
  public Step next() {
    parts.replies().begin();
    return new Decided(
        isPop(spec) ? pop() : spec.across() == Across.MOVE_MEMBER ? moveMember() : moveElement());
  }

  private byte[] pop() {
    byte[] found = null;
    byte[] first = null;
    for (keys.reset(spec, args); keys.next(); ) {
      byte[] key = args.bytes(keys.index());
      boolean there = parts.partOf(key).next()[1] != '0';
      found = found == null && there ? key : found;
      first = first == null ? key : first;
    }
    parts.clearCommands();
    if (found == null && isWellFormed(spec, args)) {
      writer.nilArray();
      return writer.toBytes();
    }
    byte[] only = found == null ? first : found; // which returns the error, if there is one
    parts.only(spec, only(spec, args, only), parts.partOf(only));
    return null;
  }

  /** The command with one key in the place of all of its keys. */
  public static Args only(CommandSpec spec, Args args, byte[] key) {
    return replace(spec, args, key, true);
  }

  /** The command with one of its keys in the place of all those behind it. */
  public static Args upTo(CommandSpec spec, Args args, byte[] key) {
    return replace(spec, args, key, false);
  }

  private static Args replace(CommandSpec spec, Args args, byte[] key, boolean fromFirst) {
    List<byte[]> words = new ArrayList<>();
    for (int i = 0; i < args.count(); i++) {
      words.add(args.bytes(i));
    }
    boolean replaces = fromFirst;
    KeyCursor keys = new KeyCursor();
    for (keys.reset(spec, args); keys.next(); ) {
      replaces |= Arrays.equals(words.get(keys.index()), key);
      if (replaces) {
        words.set(keys.index(), key);
      }
    }
    return Args.of(words);
  }

  /**
   * Whether surely nothing is wrong with the arguments of a pop or a move beside its keys. Others a
   * group must see as they are, for it to answer Redis's error.
   */
  public static boolean isWellFormed(CommandSpec spec, Args args) {
    boolean counted = spec.countsKeys();
    if (spec.has(CommandSpec.Flag.BLOCKING)
        && !TIMEOUT.matcher(args.text(counted ? 0 : args.count() - 1)).matches()) {
      return false;
    }
    if (!counted) {
      return isPop(spec) || from(spec, args) != null;
    }
    KeyCursor keys = new KeyCursor();
    int end = args.count();
    for (keys.reset(spec, args); keys.next(); ) {
      end = keys.index() + 1;
    }
    boolean hasCount =
        args.count() == end + 3
            && args.is(end + 1, "COUNT")
            && COUNT.matcher(args.text(end + 2)).matches();
    return (hasCount || args.count() == end + 1)
        && (spec.has(Trait.NAMES_ENDS)
            ? isEnd(args, end)
            : args.is(end, "MIN") || args.is(end, "MAX"));
  }

  private byte[] moveElement() {
    Part source = parts.partOf(args.bytes(0));
    Part destination = parts.partOf(args.bytes(1));
    byte[] element = source.next();
    byte[] length = destination.next();
    parts.clearCommands();
    boolean none = ReplyScan.isNil(element, 0);
    if (none || ReplyScan.isError(element, 0)) {
      return element;
    }
    if (ReplyScan.isError(length, 0)) {
      return length;
    }
    int at = ReplyScan.afterLine(element, 0);
    byte[] value = Arrays.copyOfRange(element, at, element.length - 2);
    parts.add(row(from(spec, args)), args(args.bytes(0)), source);
    parts.add(row(to(spec, args)), args(args.bytes(1), value), destination);
    writer.bulk(value);
    return writer.toBytes();
  }

  private byte[] moveMember() {
    Part source = parts.partOf(args.bytes(0));
    Part destination = parts.partOf(args.bytes(1));
    final boolean there = source.next()[1] != '0';
    byte[] member = source.next();
    byte[] length = destination.next();
    parts.clearCommands();
    if (there && ReplyScan.isError(member, 0)) {
      return member;
    }
    if (there && ReplyScan.isError(length, 0)) {
      return length;
    }
    boolean moves = there && member[1] != '0';
    if (moves) {
      parts.add(row("srem"), args(args.bytes(0), args.bytes(2)), source);
      parts.add(row("sadd"), args(args.bytes(1), args.bytes(2)), destination);
    }
    writer.integer(moves ? 1 : 0);
    return writer.toBytes();
  }
}

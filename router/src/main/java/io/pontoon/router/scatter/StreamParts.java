package io.pontoon.router.scatter;

import io.pontoon.common.command.ArgumentNumbers;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.KeyCursor;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.ReplyScan;
import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.ring.Database;
import io.pontoon.router.cluster.group.RouteTable;
import io.pontoon.router.cluster.reply.ReplyComposer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;

/** XREAD and XREADGROUP with streams in several groups: what each is asked, and the whole reply. */
public final class StreamParts {
  private StreamParts() {}

  /** Which argument is the option BLOCK; -1 when none is. */
  public static int block(Args args) {
    return option(args, "BLOCK");
  }

  /** The minimum idle time of the option CLAIM, ms; -1 without one. */
  public static long claimMillis(Args args) {
    int claim = option(args, "CLAIM");
    return claim < 0 || claim + 1 == args.count()
        ? -1
        : ArgumentNumbers.number(args, claim + 1).orElse(-1);
  }

  private static int option(Args args, String name) {
    for (int i = 0; i < args.count() && !args.is(i, "STREAMS"); i++) {
      if (args.is(i, name)) {
        return i;
      }
      i += args.is(i, "GROUP") ? 2 : args.is(i, "COUNT") ? 1 : 0;
    }
    return -1;
  }

  /** How many streams are named; the last arguments are their names, and then an id for each. */
  static int count(CommandSpec spec, Args args) {
    KeyCursor keys = new KeyCursor();
    int count = 0;
    for (keys.reset(spec, args); keys.next(); ) {
      count++;
    }
    return count;
  }

  /** Whether all ids are {@code $}, so that nothing can be there yet. */
  public static boolean wantsOnlyNew(CommandSpec spec, Args args) {
    return IntStream.range(args.count() - count(spec, args), args.count())
        .allMatch(i -> args.is(i, "$"));
  }

  /** An XREAD that waits for as long as this XREADGROUP, at the same streams, and takes nothing. */
  public static Args forNewEntries(CommandSpec spec, Args args) {
    int count = count(spec, args);
    int block = block(args);
    List<byte[]> words = new ArrayList<>(List.of(args.bytes(block), args.bytes(block + 1)));
    for (int i = args.count() - 2 * count - 1; i < args.count(); i++) {
      words.add(i < args.count() - count ? args.bytes(i) : new byte[] {'$'});
    }
    return Args.of(words);
  }

  /** The same command for each group, with its own streams alone. */
  public static List<Args> byGroup(CommandSpec spec, Args args, RouteTable table) {
    KeySplit split = new KeySplit(spec, args, table);
    return IntStream.range(0, split.parts())
        .mapToObj(part -> only(args, split.partOfKey(), part))
        .toList();
  }

  /** The command once for each of its streams, in their order. */
  public static List<Args> byStream(CommandSpec spec, Args args) {
    int[] places = IntStream.range(0, count(spec, args)).toArray();
    return IntStream.of(places).mapToObj(place -> only(args, places, place)).toList();
  }

  /** Which argument names the consumer group of an XREADGROUP; -1 when none does. */
  public static int consumerGroup(Args args) {
    int option = option(args, "GROUP");
    return option < 0 || option + 1 == args.count() ? -1 : option + 1;
  }

  /** The command with those of its streams for which {@code owners} has this number. */
  static Args only(Args args, int[] owners, int owner) {
    int first = args.count() - 2 * owners.length;
    Args some = new Args();
    some.reset(args.array());
    for (int at = 0; at < args.count(); at++) {
      if (at < first || owners[(at - first) % owners.length] == owner) {
        some.add(args.offset(at), args.length(at));
      }
    }
    return some;
  }

  /** Writes what several groups have answered of streams, in the order in which they were named. */
  static void write(
      List<byte[]> streams, int[] partOfKey, List<ReplyRange> replies, ReplyComposer to) {
    RespWriter writer = to.writer();
    int[] at = new int[replies.size()];
    int found = 0;
    for (int i = 0; i < at.length; i++) {
      ReplyRange reply = replies.get(i);
      boolean none = ReplyScan.isNil(reply.array(), reply.begin());
      at[i] = none ? reply.end() : reply.body();
      found += none ? 0 : (int) reply.number();
    }
    if (found == 0) {
      writer.nilArray();
      return;
    }
    if (writer.resp3()) {
      writer.map(found);
    } else {
      writer.array(found); // each with its name in an array
    }
    for (int i = 0; i < streams.size(); i++) {
      int part = partOfKey[i];
      byte[] reply = replies.get(part).array();
      if (at[part] < replies.get(part).end() && isOf(streams.get(i), reply, at[part])) {
        int end = ReplyScan.after(reply, at[part]);
        end = writer.resp3() ? ReplyScan.after(reply, end) : end;
        to.add(reply, at[part], end - at[part]);
        at[part] = end;
      }
    }
  }

  /** Whether what is answered at {@code at} is of this stream. */
  static boolean isOf(byte[] stream, byte[] reply, int at) {
    int name = reply[at] == '*' ? ReplyScan.afterLine(reply, at) : at;
    int from = ReplyScan.afterLine(reply, name);
    int prefix = Database.prefixLength(stream, 0, stream.length);
    return Arrays.equals(
        stream, prefix, stream.length, reply, from, from + (int) ReplyScan.number(reply, name));
  }
}

package io.pontoon.router.scatter;

import io.pontoon.common.command.Across;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.KeyCursor;
import io.pontoon.common.resp.Args;
import io.pontoon.router.cluster.group.RouteTable;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** The keys of one command, by group. The parts are numbered in the order of their first keys. */
@NullMarked
public final class KeySplit {
  private final CommandSpec spec;
  private final Args args;
  private final KeyCursor cursor = new KeyCursor();
  private final int[] groups;
  private final int[] partOfKey;

  /** {@code args} must not change while this is in use. */
  public KeySplit(CommandSpec spec, Args args, RouteTable table) {
    this.spec = spec;
    this.args = args;
    int[] found = new int[args.count()];
    int[] parts = new int[args.count()];
    int count = 0;
    int keys = 0;
    for (cursor.reset(spec, args); cursor.next(); keys++) {
      int group = table.groupOf(cursor);
      int part = 0;
      while (part < count && found[part] != group) {
        part++;
      }
      if (part == count) {
        found[count++] = group;
      }
      parts[keys] = part;
    }
    this.groups = Arrays.copyOf(found, count);
    this.partOfKey = Arrays.copyOf(parts, keys);
  }

  /** These keys by group, ascending; each group's keys keep their order. */
  public static SortedMap<Integer, List<byte[]>> byGroup(List<byte[]> keys, RouteTable table) {
    TreeMap<Integer, List<byte[]>> byGroup = new TreeMap<>();
    for (byte[] key : keys) {
      byGroup.computeIfAbsent(table.groupOf(key), none -> new ArrayList<>()).add(key);
    }
    return byGroup;
  }

  int parts() {
    return groups.length;
  }

  int group(int part) {
    return groups[part];
  }

  /** The part number of each key, in the order of the keys. Must not be modified. */
  int[] partOfKey() {
    return partOfKey;
  }

  /** Whether this MSETEX has all the key-value pairs that it announces. */
  boolean hasWholePairs() {
    return 1 + 2 * partOfKey.length <= args.count()
        && args.is(0, Integer.toString(partOfKey.length));
  }

  /** Whether it also has neither NX nor XX, so that each pair can be set independently. */
  boolean hasIndependentPairs() {
    return hasWholePairs()
        && IntStream.range(1 + 2 * partOfKey.length, args.count())
            .noneMatch(i -> args.is(i, "NX") || args.is(i, "XX"));
  }

  /** The MSETEX of one part: the number of its pairs, the pairs, and all options. */
  Args pairsOf(int part) {
    Args pairs = argsOf(part);
    List<byte[]> words = new ArrayList<>();
    words.add(Integer.toString(pairs.count() / 2).getBytes(StandardCharsets.US_ASCII));
    IntStream.range(0, pairs.count()).forEach(i -> words.add(pairs.bytes(i)));
    IntStream.range(1 + 2 * partOfKey.length, args.count()).forEach(i -> words.add(args.bytes(i)));
    return Args.of(words);
  }

  /**
   * The arguments of one part: its keys, each with the values that follow it, and the trailing
   * arguments that all parts share.
   */
  Args argsOf(int part) {
    Args some = new Args();
    some.reset(args.array());
    for (int i = 0; spec.across() == Across.WATCH && i < spec.firstKey() - 1; i++) {
      some.add(args.offset(i), args.length(i)); // Each group needs the ID of the watch.
    }
    cursor.reset(spec, args);
    for (int key = 0; cursor.next(); key++) {
      for (int word = 0; partOfKey[key] == part && word < cursor.spec().step(); word++) {
        some.add(args.offset(cursor.index() + word), args.length(cursor.index() + word));
      }
    }
    if (spec.across() == Across.SPLIT) { // shared arguments, such as the path of JSON.MGET
      for (int i = args.count() + spec.lastKey() + 1; spec.lastKey() < 0 && i < args.count(); i++) {
        some.add(args.offset(i), args.length(i));
      }
    }
    return some;
  }
}

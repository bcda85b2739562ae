package io.pontoon.router.command.blocking;

import io.pontoon.common.command.Across;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.KeyCursor;
import io.pontoon.common.resp.Args;
import io.pontoon.router.cluster.group.RouteTable;
import io.pontoon.router.scatter.KeySplit;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;

/** The arguments and the reply of {@code await}, which asks a group for a key with an element. */
@NullMarked
final class Await {
  private Await() {}

  /**
   * Returns the arguments of {@code await} for each group that has a source key of the blocking
   * command: the key type, the keys and the timeout.
   */
  static List<Args> byGroup(CommandSpec spec, Args command, RouteTable table) {
    List<byte[]> sources = new ArrayList<>();
    KeyCursor keys = new KeyCursor();
    boolean pops = spec.across() == Across.POP;
    for (keys.reset(spec, command); keys.next() && (pops || keys.index() == 0); ) {
      sources.add(command.bytes(keys.index()));
    }
    byte[] timeout = command.bytes(spec.countsKeys() ? 0 : command.count() - 1);
    byte[] type =
        (spec.group().equals("list") ? "list" : "zset").getBytes(StandardCharsets.US_ASCII);
    List<Args> questions = new ArrayList<>();
    for (List<byte[]> its : KeySplit.byGroup(sources, table).values()) {
      List<byte[]> words = new ArrayList<>(its);
      words.addFirst(type);
      words.add(timeout);
      questions.add(Args.of(words));
    }
    return questions;
  }

  /** Returns the keys in the arguments of {@code await}. */
  static List<byte[]> keys(Args await) {
    return IntStream.range(1, await.count() - 1).mapToObj(await::bytes).toList();
  }

  /** Returns the key in {@code found} that comes first in the command. */
  static byte[] first(CommandSpec spec, Args command, List<byte[]> found) {
    KeyCursor keys = new KeyCursor();
    for (keys.reset(spec, command); keys.next(); ) {
      byte[] key = command.bytes(keys.index());
      if (found.stream().anyMatch(each -> Arrays.equals(each, key))) {
        return key;
      }
    }
    throw new IllegalStateException("a group has named a key that it was not asked for");
  }
}

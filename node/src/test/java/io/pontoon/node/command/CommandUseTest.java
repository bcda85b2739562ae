package io.pontoon.node.command;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.KeyCursor;
import io.pontoon.common.command.sample.CommandSampler;
import io.pontoon.common.resp.Args;
import io.pontoon.node.store.Keyspace;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Every command that names a key must record an access to it, as LRU and LFU eviction require.
 * {@code IdleTimeTest} covers the commands that read keys without naming them.
 */
class CommandUseTest {
  private static final int ROUNDS = 150;

  /** The commands that record no access to their keys, as in Redis. */
  private static final Set<String> NO_USE =
      names(
          "exists has type ttl pttl expiretime pexpiretime memory|usage object|encoding"
              + " object|idletime object|refcount");

  /**
   * The commands that may finish before they reach all their keys. They must record an access to
   * their first key.
   */
  private static final Set<String> FIRST_KEY_ONLY =
      names(
          "blmove blmpop blpop brpop brpoplpush bzmpop bzpopmax bzpopmin copy lmove lmpop msetex"
              + " msetnx renamenx rpoplpush smove zmpop");

  /**
   * The commands that fail on an existing key, or need a router or arguments that the sampler
   * lacks.
   */
  private static final Set<String> UNCHECKED =
      names(
          "bf.reserve cf.reserve cms.initbydim cms.initbyprob topk.reserve tdigest.create"
              + " ts.create ts.createrule ts.deleterule object|freq restore xidmprecord"
              + " cf.loadchunk");

  private final Store store = new Store();
  private final CommandSampler sampler =
      new CommandSampler(new SplittableRandom(1), "{k}", () -> store.now);
  private final Set<String> checked = new TreeSet<>();
  private final Map<String, String> missed = new TreeMap<>();

  private static Set<String> names(String words) {
    return Set.of(words.split(" ", -1));
  }

  @AfterEach
  void close() {
    store.close();
  }

  @Test
  void everyCommandUsesTheKeysThatItNames() {
    List<CommandSpec> rows =
        CommandSampler.dataRows(Store.TABLE).stream().filter(CommandSpec::hasKeys).toList();
    for (int round = 0; round < ROUNDS; round++) {
      rows.forEach(row -> check(row, sampler.next(row)));
    }
    assertEquals(NO_USE, missed.keySet(), missed::toString);
    checked.addAll(UNCHECKED);
    assertEquals(
        List.of(),
        rows.stream().map(CommandSpec::name).filter(name -> !checked.contains(name)).toList(),
        "rows that never succeeded on an existing key");
  }

  private void check(CommandSpec row, List<String> command) {
    List<byte[]> words = command.stream().map(word -> word.getBytes(ISO_8859_1)).toList();
    Args args = Args.of(words.subList(1, words.size()));
    List<byte[]> keys = new ArrayList<>();
    KeyCursor cursor = new KeyCursor();
    for (cursor.reset(row, args); cursor.next(); ) {
      keys.add(args.bytes(cursor.index()));
    }
    if (FIRST_KEY_ONLY.contains(row.name()) && keys.size() > 1) {
      keys.subList(1, keys.size()).clear();
    }
    keys.removeIf(key -> entry(key) == Keyspace.ABSENT);
    keys.forEach(key -> store.keyspace.use().touch(entry(key), store.now - 60_000));
    String reply = store.run(command.toArray(String[]::new));
    // With a count of 0, these two commands reply without reading the key.
    if (reply.startsWith("-")
        || (reply.equals("*0") && row.name().matches("arlastitems|vrandmember"))) {
      return;
    }
    for (byte[] key : keys) {
      checked.add(row.name());
      if (entry(key) != Keyspace.ABSENT
          && store.keyspace.use().idleSeconds(entry(key), store.now) > 0) {
        missed.put(row.name(), command + " " + new String(key, ISO_8859_1));
      }
    }
  }

  private long entry(byte[] key) {
    return store.keyspace.find(key, 0, key.length, store.now);
  }
}

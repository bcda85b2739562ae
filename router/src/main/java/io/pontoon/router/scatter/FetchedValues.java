package io.pontoon.router.scatter;

import io.pontoon.common.command.Across;
import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.GatheredCommand;
import io.pontoon.common.message.EventOrder;
import io.pontoon.common.resp.Args;
import io.pontoon.common.resp.ReplyScan;
import io.pontoon.common.ring.Database;
import io.pontoon.common.topology.ClusterVersion;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Transfers values for a command that needs data of one group in another. The parts first fetch the
 * values, and then store the command's results.
 */
@NullMarked
public record FetchedValues(TransactionParts parts) {
  /** Adds a key that a command needs although its arguments do not name it. */
  public void needs(byte[] key) {
    parts.partOf(key).keys.add(ByteBuffer.wrap(key));
  }

  /** Makes each part lock its keys and return their values. */
  public void fetch(CommandSpec fetch) {
    boolean swaps = parts.ofAllKeys.stream().anyMatch(each -> each.spec().across() == Across.SWAP);
    for (Part part : parts.parts()) {
      part.clear();
      for (ByteBuffer key : swaps ? List.copyOf(part.keys) : List.<ByteBuffer>of()) {
        for (int each = 0; each < Database.COUNT; each++) {
          part.keys.add(
              ByteBuffer.wrap(Database.renamed(each, key.array(), key.arrayOffset(), key.limit())));
        }
      }
      if (!part.keys.isEmpty()) {
        parts.fits &= part.commands.add(fetch, args(part.keys));
      }
    }
  }

  private static Args args(Collection<ByteBuffer> words) {
    ByteBuffer all = ByteBuffer.allocate(words.stream().mapToInt(ByteBuffer::remaining).sum());
    Args args = new Args();
    args.reset(all.array());
    for (ByteBuffer word : words) {
      args.add(all.position(), word.remaining());
      all.put(word.duplicate());
    }
    return args;
  }

  /** The values that the groups have returned; empty for a key that does not exist. */
  private SortedMap<ByteBuffer, ByteBuffer> values() {
    TreeMap<ByteBuffer, ByteBuffer> values = new TreeMap<>();
    for (Part part : parts.parts()) {
      if (!part.keys.isEmpty()) {
        Iterator<ByteBuffer> fetched =
            ReplyScan.strings(part.replies, ReplyScan.afterLine(part.replies, 0)).iterator();
        part.keys.forEach(key -> values.put(key, fetched.next()));
      }
    }
    return values;
  }

  /**
   * Returns the arguments that make a replica execute {@code command} on the fetched values: the
   * encoded command, then each key and its value.
   */
  public Args withValues(byte[] command) {
    List<ByteBuffer> words = new ArrayList<>(List.of(ByteBuffer.wrap(command)));
    values().forEach((key, value) -> Collections.addAll(words, key, value));
    words.add(ByteBuffer.allocate(0)); // asks for the keyspace events
    return args(words);
  }

  /**
   * Adds commands to the parts that store the values changed by the evaluated command, and returns
   * that command's reply.
   */
  public byte[] take(byte[] evaluated, CommandSpec assign, CommandSpec notify) {
    int reply = ReplyScan.afterLine(evaluated, 0);
    int end = ReplyScan.after(evaluated, reply);
    boolean ofAllKeys = !parts.ofAllKeys.isEmpty();
    SortedMap<ByteBuffer, ByteBuffer> fetched = values();
    SortedMap<ByteBuffer, ByteBuffer> changed = new TreeMap<>();
    if (ofAllKeys) {
      changed.putAll(fetched);
      changed.keySet().removeIf(key -> !parts.isReachedByAllKeys(key));
    }
    List<ByteBuffer> words = ReplyScan.strings(evaluated, end);
    for (int i = 0; i < words.size(); i += 2) {
      changed.put(words.get(i), assigned(fetched.get(words.get(i)), words.get(i + 1)));
    }
    parts.clearCommands();
    if (ofAllKeys) {
      changed
          .entrySet()
          .removeIf(
              each -> !each.getValue().hasRemaining() && parts.isReachedByAllKeys(each.getKey()));
      addOfOtherKeys(assign);
    }
    changed.forEach((key, value) -> addByKey(assign, args(List.of(key, value))));
    if (ReplyScan.number(evaluated, 0) > 2) {
      addEvents(ReplyScan.strings(evaluated, ReplyScan.after(evaluated, end)), notify);
    }
    return Arrays.copyOfRange(evaluated, reply, end);
  }

  /**
   * Returns the value to assign to a key, given its values before and after the command. A key that
   * the command has created and deleted again gets a marker, because deleting an absent key would
   * not be reported as a change.
   */
  private ByteBuffer assigned(@Nullable ByteBuffer before, ByteBuffer after) {
    boolean isTemporary = before != null && !before.hasRemaining() && !after.hasRemaining();
    return isTemporary && parts.clusterVersion() >= ClusterVersion.TEMPORARY_KEYS
        ? StandardCharsets.US_ASCII.encode(GatheredCommand.TEMPORARY)
        : after;
  }

  private void addByKey(CommandSpec spec, Args args) {
    parts.add(spec, args, parts.partOf(args.bytes(0)));
  }

  /**
   * Adds each keyspace event to the part of the group that owns its key. An event takes three
   * elements of {@code words}.
   */
  private void addEvents(List<ByteBuffer> words, CommandSpec notify) {
    EventOrder order = parts.eventOrder();
    if (order != null) {
      order.clear();
    }
    for (int i = 0; i < words.size(); i += 3) {
      Args event = args(words.subList(i, i + 3));
      addByKey(notify, event);
      if (order != null) {
        order.add(notify, event, parts.table.rules());
      }
    }
  }

  /**
   * Adds the commands on all keys, such as DBSIZE, to the parts. These commands have already been
   * executed on the fetched keys, so each group must execute them only on its other keys. The
   * fetched keys that they reach are therefore removed first. Only SCAN runs before that removal,
   * because SCAN must find every key that exists throughout the scan.
   */
  private void addOfOtherKeys(CommandSpec assign) {
    parts.changes = true;
    parts.ofAllKeys.stream().filter(AllKeysCommand::isScan).forEach(parts::addOfAllKeys);
    for (Part part : parts.parts()) {
      part.keys.stream()
          .filter(parts::isReachedByAllKeys)
          .forEach(key -> parts.only(assign, args(List.of(key, ByteBuffer.allocate(0))), part));
    }
    parts.ofAllKeys.stream().filter(each -> !each.isScan()).forEach(parts::addOfAllKeys);
  }
}

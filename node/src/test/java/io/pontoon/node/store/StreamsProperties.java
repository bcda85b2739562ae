package io.pontoon.node.store;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.pontoon.common.codec.ByteWriter;
import io.pontoon.node.store.encoding.StreamConsumer;
import io.pontoon.node.store.encoding.StreamEntries;
import io.pontoon.node.store.encoding.StreamGroup;
import io.pontoon.node.store.encoding.StreamId;
import io.pontoon.node.store.index.Digest;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.TreeMap;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.lifecycle.AfterTry;

/** A stream beside a map of its entries and one of what is pending, of every size. */
class StreamsProperties {
  private static final byte[] KEY = bytes("key");
  private static final byte[] GROUP = bytes("group");

  private record Pending(String consumer, long deliveries) {}

  private final Keyspace keyspace = new Keyspace(7);
  private final TreeMap<StreamId, List<String>> entries = new TreeMap<>();
  private final TreeMap<StreamId, Pending> pending = new TreeMap<>();
  private StreamId last = StreamId.MIN;

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }

  private static Streams open(Keyspace keyspace) {
    return keyspace.streams().open(keyspace.find(KEY, 0, KEY.length, 0));
  }

  private void begin() {
    keyspace.clear();
    entries.clear();
    pending.clear();
    last = StreamId.MIN;
    keyspace.streams().create(KEY, 0, KEY.length);
    open(keyspace).groups().create(GROUP, StreamId.MIN, StreamGroup.UNKNOWN, 1);
  }

  private static List<String> strings(StreamEntries entry) {
    List<String> strings = new ArrayList<>();
    for (int i = 0; i < 2 * entry.fields(); i++) {
      byte[] string = new byte[entry.length(i)];
      entry.read(i, string, 0);
      strings.add(new String(string, StandardCharsets.ISO_8859_1));
    }
    return strings;
  }

  private static Map<StreamId, List<String>> entries(Keyspace keyspace) {
    Map<StreamId, List<String>> all = new TreeMap<>();
    open(keyspace)
        .visit(
            StreamId.MIN,
            StreamId.MAX,
            entry -> {
              all.put(entry.id(), strings(entry));
              return true;
            });
    assertEquals(all.size(), open(keyspace).length());
    return all;
  }

  private static Map<StreamId, Pending> pending(Keyspace keyspace) {
    StreamGroups groups = open(keyspace).groups();
    StreamGroup group = groups.find(GROUP, 0, GROUP.length);
    Map<StreamId, Pending> all = new TreeMap<>();
    groups.visitPending(
        group,
        StreamId.MIN,
        each -> {
          String name = new String(groups.nameOf(group, each.consumer()));
          all.put(each.id(), new Pending(name, each.deliveries()));
          return true;
        });
    assertEquals(all.size(), groups.pending(group));
    return all;
  }

  private void assertSame(Keyspace other) {
    assertEquals(entries, entries(other));
    assertEquals(pending, pending(other));
    StreamGroups groups = open(other).groups();
    groups.visit(
        groups.find(GROUP, 0, GROUP.length),
        consumer -> {
          List<StreamId> own = new ArrayList<>();
          groups.visitPending(consumer, StreamId.MIN, own::add);
          String name = new String(consumer.name());
          assertEquals(
              pending.keySet().stream()
                  .filter(id -> pending.get(id).consumer.equals(name))
                  .toList(),
              own);
          return true;
        });
  }

  private static String value(Random random) {
    return switch (random.nextInt(6)) {
      case 0 -> Long.toString(random.nextLong() >> random.nextInt(64));
      case 1 -> "x".repeat(random.nextInt(random.nextInt(20) == 0 ? 3_000 : 300));
      case 2 -> "-0";
      default -> "v" + random.nextInt(100);
    };
  }

  private void append(Random random) {
    last =
        random.nextInt(3) == 0
            ? last.next()
            : new StreamId(last.millis() + 1 + random.nextInt(5_000), random.nextInt(3));
    List<String> fields = new ArrayList<>();
    int count = random.nextInt(10) == 0 ? 1 + random.nextInt(20) : 2;
    for (int i = 0; i < count; i++) {
      fields.add(random.nextInt(30) == 0 ? value(random) : "name" + i);
      fields.add(value(random));
    }
    Streams stream = open(keyspace);
    stream.begin(count);
    for (String string : fields) {
      byte[] bytes = bytes(string);
      stream.give(bytes, 0, bytes.length);
    }
    stream.append(last, random.nextLong());
    entries.put(last, fields);
  }

  private StreamId any(NavigableMap<StreamId, ?> of, Random random) {
    StreamId near = new StreamId(random.nextLong(last.millis() + 2), 0);
    StreamId there = of.ceilingKey(near);
    return there == null || random.nextInt(10) == 0 ? near : there;
  }

  private void change(Random random) {
    Streams stream = open(keyspace);
    StreamGroups groups = stream.groups();
    StreamGroup group = groups.find(GROUP, 0, GROUP.length);
    switch (random.nextInt(12)) {
      case 0 -> {
        StreamId id = any(entries, random);
        assertEquals(entries.remove(id) != null, stream.remove(id));
      }
      case 1 -> {
        int count = Math.min(entries.size(), random.nextInt(random.nextInt(30) == 0 ? 2_000 : 4));
        stream.removeFirst(count);
        List.copyOf(entries.keySet()).subList(0, count).forEach(entries::remove);
      }
      case 2, 3, 4 -> {
        StreamId id = any(entries, random);
        String name = "c" + random.nextInt(4);
        StreamConsumer consumer = groups.find(group, bytes(name), 0, 2);
        if (consumer == null) {
          consumer = groups.create(group, bytes(name), 5, StreamConsumer.NEVER, 3);
        }
        groups.deliver(consumer, id, 7, id.millis(), random.nextLong());
        pending.put(id, new Pending(name, id.millis()));
      }
      case 5 -> {
        StreamId id = any(pending, random);
        assertEquals(pending.remove(id) != null, groups.acknowledge(group, id));
      }
      case 6 -> {
        String name = "c" + random.nextInt(4);
        StreamConsumer consumer = groups.find(group, bytes(name), 0, 2);
        if (consumer != null && random.nextInt(50) == 0) {
          groups.remove(group, consumer);
          pending.values().removeIf(each -> each.consumer.equals(name));
        }
      }
      default -> append(random);
    }
  }

  private static Collection<StreamId> ids(
      Streams stream, StreamId from, StreamId to, boolean back) {
    List<StreamId> ids = new ArrayList<>();
    Streams.EntryVisitor visitor = entry -> ids.add(entry.id());
    if (back) {
      stream.visitBack(from, to, visitor);
    } else {
      stream.visit(from, to, visitor);
    }
    return ids;
  }

  @AfterTry
  void isSound() {
    KeyspaceChecks.assertSound(keyspace);
  }

  @Property(tries = 100)
  void holdsWhatAModelHolds(@ForAll long seed) {
    begin();
    Random random = new Random(seed);
    for (int steps = 1 << random.nextInt(13); steps > 0; steps--) {
      change(random);
    }
    assertSame(keyspace);
    Streams stream = open(keyspace);
    for (int i = 0; i < 20; i++) {
      StreamId from = any(entries, random);
      StreamId to = random.nextInt(5) == 0 ? StreamId.MAX : any(entries, random);
      if (!from.isAfter(to)) {
        NavigableMap<StreamId, ?> between = entries.subMap(from, true, to, true);
        assertEquals(List.copyOf(between.keySet()), ids(stream, from, to, false));
        assertEquals(List.copyOf(between.descendingKeySet()), ids(stream, to, from, true));
      }
      assertEquals(entries.headMap(from).size(), stream.countBefore(from));
    }
    if (random.nextBoolean()) {
      stream.groups().remove(stream.groups().find(GROUP, 0, GROUP.length));
      assertEquals(0, stream.groups().size());
      stream.removeFirst(stream.length());
    }
    keyspace.remove(KEY, 0, KEY.length);
    keyspace.memory().freePages(Integer.MAX_VALUE, slot -> true);
    assertEquals(0, keyspace.memory().cellBytes(), "all memory is free again");
  }

  @Property(tries = 30)
  void aSnapshotHoldsWhatWasThere(@ForAll long seed) {
    begin();
    Random random = new Random(seed);
    for (int steps = 1 << random.nextInt(12); steps > 0; steps--) {
      change(random);
    }
    Map<StreamId, List<String>> then = entries(keyspace);
    Map<StreamId, Pending> thenPending = pending(keyspace);
    Digest digest = keyspace.digest();
    try (SnapshotCursor snapshot = keyspace.views().snapshot();
        Keyspace loaded = new Keyspace(seed)) {
      ByteWriter block = new ByteWriter(1024);
      while (snapshot.next(block, 1 + random.nextInt(5_000))) {
        loaded.loader().load(block.toBytes());
        for (int i = 0; i < 20; i++) {
          change(random);
        }
      }
      loaded.loader().loadEnded();
      KeyspaceChecks.assertSound(loaded);
      KeyspaceChecks.assertSound(keyspace);
      assertEquals(then, entries(loaded));
      assertEquals(thenPending, pending(loaded));
      assertEquals(digest, loaded.digest());
    }
    assertSame(keyspace);
  }

  @Property(tries = 30)
  void isCopiedAndRenamedWhole(@ForAll long seed) {
    begin();
    Random random = new Random(seed);
    for (int steps = 1 << random.nextInt(12); steps > 0; steps--) {
      change(random);
    }
    byte[] other = bytes(random.nextBoolean() ? "{key}other" : "other");
    long entry = keyspace.find(KEY, 0, KEY.length, 0);
    keyspace.copies().copy(entry, other, 0, other.length, Keyspace.NO_EXPIRY, seed);
    keyspace.remove(KEY, 0, KEY.length);
    keyspace.memory().freePages(Integer.MAX_VALUE, slot -> true);
    keyspace.copies().rename(keyspace.find(other, 0, other.length, 0), KEY, 0, KEY.length, seed);
    assertSame(keyspace);
    for (int i = 0; i < 200; i++) {
      change(random);
    }
    assertSame(keyspace);
  }
}

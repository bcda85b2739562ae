package io.pontoon.node.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.ByteWriter;
import io.pontoon.node.store.Pages;
import io.pontoon.node.store.SnapshotCursor;
import io.pontoon.node.store.index.Digest;
import io.pontoon.node.store.index.ValueType;
import io.pontoon.node.store.staging.MovedValues;
import io.pontoon.node.store.staging.StagedValues;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs a small and a paged value of every type through all type-independent operations. */
@ParameterizedClass
@MethodSource("cases")
class DataTypeContractTest {
  private static final int PAGED_ELEMENTS = 1500;

  /**
   * A value of one type.
   *
   * @param add adds the n-th element to the key {@code k}; element 0 creates the key
   * @param read a command that returns all content of the key {@code k}
   */
  record Sample(String name, BiConsumer<Store, Integer> add, String read) {}

  private static Sample sample(ValueType type) {
    return switch (type) {
      case STRING -> new Sample("string", (s, n) -> s.run("APPEND", "k", "v" + n), "GET k");
      case HASH -> new Sample("hash", (s, n) -> s.run("HSET", "k", "f" + n, "v" + n), "HGETALL k");
      case LIST -> new Sample("list", (s, n) -> s.run("RPUSH", "k", "v" + n), "LRANGE k 0 -1");
      case ARRAY ->
          new Sample(
              "array",
              (s, n) -> s.run("ARSET", "k", "" + n * 7919 % 10007, "v" + n),
              "ARSCAN k 0 99999");
      case SET -> new Sample("set", (s, n) -> s.run("SADD", "k", "v" + n), "SMEMBERS k");
      case SORTED_SET ->
          new Sample(
              "zset", (s, n) -> s.run("ZADD", "k", "" + n, "v" + n), "ZRANGE k 0 -1 WITHSCORES");
      case VECTOR_SET ->
          new Sample(
              "vectorset",
              (s, n) ->
                  s.run("VADD", "k", "VALUES", "2", "" + n, "99", "v" + n, "SETATTR", "a" + n),
              "VSIM k VALUES 2 1 1 COUNT 9999 WITHSCORES WITHATTRIBS");
      case STREAM ->
          new Sample(
              "stream", (s, n) -> s.run("XADD", "k", "1-" + n, "f", "v" + n), "XRANGE k - +");
      case TIME_SERIES ->
          new Sample(
              "TSDB-TYPE",
              (s, n) -> s.run("TS.ADD", "k", "" + n, n + ".5", "LABELS", "a", "b"),
              "TS.RANGE k - +");
      case JSON ->
          new Sample(
              "ReJSON-RL",
              (s, n) -> s.run("JSON.MERGE", "k", "$", "{\"f" + n + "\":[" + n + "]}"),
              "JSON.GET k");
      case SKETCH -> throw new IllegalArgumentException("each kind of sketch has its own sample");
      case BLOOM ->
          new Sample(
              "MBbloom--",
              (s, n) -> s.run("BF.INSERT", "k", "ERROR", "1e-9", "ITEMS", "v" + n),
              "DUMP k");
      case SUGGESTIONS ->
          new Sample(
              "trietype0",
              (s, n) -> s.run("FT.SUGADD", "k", "V" + n, "" + (1 + n % 7), "PAYLOAD", "p" + n),
              "FT.SUGGET k v MAX 9999 WITHSCORES WITHPAYLOADS");
      case PAGE, LAZY_FREE -> throw new IllegalArgumentException("no key holds a " + type);
    };
  }

  private static Sample sketch(String name, String create, String add, String read) {
    return new Sample(
        name,
        (s, n) -> {
          if (n == 0) {
            s.run(create.split(" ", -1));
          }
          s.run(add.replace("#", "" + n).split(" ", -1));
        },
        read);
  }

  static Stream<Sample> samples(ValueType type) {
    return type != ValueType.SKETCH
        ? Stream.of(sample(type))
        : Stream.of(
            sketch("MBbloomCF", "CF.RESERVE k 64 EXPANSION 2", "CF.ADD k v#", "DUMP k"),
            sketch("CMSk-TYPE", "CMS.INITBYDIM k 900 3", "CMS.INCRBY k v# 2", "DUMP k"),
            sketch("TopK-TYPE", "TOPK.RESERVE k 90 200 2 1", "TOPK.INCRBY k v# #", "DUMP k"),
            sketch("TDIS-TYPE", "TDIGEST.CREATE k", "TDIGEST.ADD k #.5", "DUMP k"));
  }

  static Stream<Object[]> cases() {
    return Arrays.stream(ValueType.values())
        .filter(ValueType::isKey)
        .flatMap(type ->
            samples(type)
                .flatMap(sample ->
                    Stream.of(3, PAGED_ELEMENTS).map(n -> new Object[] {type, n, sample})));
  }

  @Parameter(0)
  ValueType type;

  @Parameter(1)
  int elements;

  @Parameter(2)
  Sample sample;

  private final Store store = new Store();
  private final Store other = new Store();
  private List<String> content;

  @BeforeEach
  void fill() {
    for (int n = 0; n < elements; n++) {
      sample.add.accept(store, n);
    }
    content = read(store, "k");
  }

  /** Whatever a test did, deleting the keys must leave no page behind. */
  @AfterEach
  void leavesNothing() {
    for (Store each : List.of(store, other)) {
      each.run("DEL", "k", "copy", "renamed");
      each.keyspace.memory().freePages(Integer.MAX_VALUE, slot -> true);
      assertEquals(Digest.EMPTY, each.keyspace.digest());
      each.close();
    }
  }

  /**
   * Reads a key's content and sorts it, because the order of a hash or set depends on how it was
   * built.
   */
  private List<String> read(Store from, String key) {
    String reply = from.run(sample.read.replaceFirst(" k", " " + key).split(" ", -1));
    assertTrue(!reply.startsWith("-"), reply);
    return Arrays.stream(reply.split(" ", -1)).sorted().toList();
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }

  private long entry() {
    return store.keyspace.find(bytes("k"), 0, 1, store.now);
  }

  private String dump(Store from) {
    String reply = new String(from.runRaw(bytes("DUMP"), bytes("k")), StandardCharsets.ISO_8859_1);
    return reply.substring(reply.indexOf('\n') + 1, reply.length() - 2);
  }

  @Test
  void describesItself() {
    assertEquals("+" + sample.name, store.run("TYPE", "k"));
    assertTrue(store.run("SCAN", "0", "TYPE", sample.name, "COUNT", "99999").endsWith("*1 $1 k"));
    assertTrue(store.run("OBJECT", "ENCODING", "k").startsWith("$"));
    assertTrue(Long.parseLong(store.run("MEMORY", "USAGE", "k").substring(1)) > elements);
    assertTrue(store.run(type == ValueType.LIST ? "GET" : "LLEN", "k").startsWith("-WRONGTYPE"));
    if (elements == PAGED_ELEMENTS && type != ValueType.STRING) {
      assertTrue(Pages.isPaged(store.keyspace, entry()));
    }
  }

  @Test
  void isDumpedAndRestored() {
    other.run("SET", "k", "replaced");
    assertEquals("+OK", other.run("RESTORE", "k", "5000", dump(store), "REPLACE"));
    assertEquals("+OK", other.run("RESTORE", "k", "5000", dump(other), "REPLACE"));
    assertEquals(content, read(other, "k"));
    assertEquals(":5000", other.run("PTTL", "k"));
    assertEquals("+OK", other.run("RESTORE", "copy", "1", dump(store), "ABSTTL"));
    assertEquals(":0", other.run("EXISTS", "copy"));
  }

  @Test
  void isCopiedAndRenamed() {
    assertEquals(":1", store.run("COPY", "k", "copy"));
    sample.add.accept(store, elements);
    assertEquals("+OK", store.run("RENAME", "copy", "renamed"));
    assertEquals(content, read(store, "renamed"));
    assertNotEquals(content, read(store, "k"));
  }

  @Test
  void keepsItsExpiryAndIsSweptWithItsPages() {
    store.run("PEXPIRE", "k", "100");
    for (int n = 0; n < 300; n++) {
      sample.add.accept(store, elements + n);
    }
    assertEquals(":100", store.run("PTTL", "k"));
    store.now += 101;
    store.sweep("k");
    assertEquals(0, store.keyspace.size());
  }

  @Test
  void replacesAnExpiredValueAndIsReplaced() {
    store.run("PEXPIRE", "k", "100");
    store.now += 101;
    fill();
    assertEquals(":-1", store.run("PTTL", "k"));
    assertEquals("+OK", store.run("SET", "k", "v"));
  }

  @Test
  void travelsWholeToAnotherGroup() {
    ByteWriter moved = new ByteWriter(256);
    assertTrue(new MovedValues(store.keyspace).write(entry(), Integer.MAX_VALUE, moved));
    new MovedValues(other.keyspace)
        .put(bytes("renamed"), new ByteReader(moved.array(), 0, moved.length()), () -> 7);
    assertEquals(content, read(other, "renamed"));
  }

  @Test
  void isStagedInAnotherGroup() {
    StagedValues target = new StagedValues(other.keyspace);
    int slot = other.keyspace.rules().slot(bytes("renamed"));
    for (StagedValues.Position at = StagedValues.Position.FIRST; at != null; ) {
      ByteWriter piece = new ByteWriter(256);
      at = new StagedValues(store.keyspace).read(entry(), at, 700, piece);
      target.append(slot, 7, Arrays.copyOf(piece.array(), piece.length()), 0);
    }
    assertTrue(target.attach(7, bytes("renamed")));
    assertEquals(content, read(other, "renamed"));
  }

  @Test
  void isRolledBack() {
    Digest before = store.keyspace.digest();
    store.keyspace.journals().begin();
    for (int n = 0; n < 300; n++) {
      sample.add.accept(store, elements + n);
    }
    store.run("DEL", "k");
    store.keyspace.journals().undo();
    assertEquals(before, store.keyspace.digest());
    assertEquals(content, read(store, "k"));
  }

  @Test
  void isInASnapshotAsItWasWhenThatBegan() {
    Digest before = store.keyspace.digest();
    try (SnapshotCursor snapshot = store.keyspace.views().snapshot()) {
      ByteWriter block = new ByteWriter(256);
      int n = elements;
      do {
        sample.add.accept(store, n++);
        block.clear();
        snapshot.next(block, 2000);
        if (block.length() > 0) {
          other.keyspace.loader().load(block.toBytes());
        }
      } while (!snapshot.complete());
    }
    other.keyspace.loader().loadEnded();
    assertEquals(before, other.keyspace.digest());
    assertEquals(content, read(other, "k"));
  }
}

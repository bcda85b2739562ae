package io.pontoon.node.search;

import static io.pontoon.common.search.ByteStrings.bytes;

import io.pontoon.common.resp.RespWriter;
import io.pontoon.common.ring.Slots;
import io.pontoon.common.search.ByteStrings;
import io.pontoon.common.search.IndexDefinition;
import io.pontoon.common.search.SearchException;
import io.pontoon.common.search.query.QuerySettings;
import io.pontoon.common.search.query.SearchRequest;
import io.pontoon.common.search.result.SearchRounds;
import io.pontoon.node.command.Store;
import io.pontoon.node.search.index.DocumentTable;
import io.pontoon.node.search.task.Budget;
import io.pontoon.node.search.task.Documents;
import io.pontoon.node.search.task.QueryTask;
import io.pontoon.node.search.task.Scope;
import io.pontoon.node.store.Keyspace;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/**
 * A fixture of groups with one search index for each lane. It runs a query in several rounds of
 * requests, as a router does.
 */
final class IndexedGroups implements AutoCloseable {
  private static final int STEPS_OF_MOVE = 20_000;

  final IndexDefinition definition;
  final List<Group> groups = new ArrayList<>();
  private final int groupsOfLane;
  final Map<String, String> settings = new HashMap<>();
  long slice = Budget.SLICE;
  int maxBytes = 16 << 20;
  boolean resp3;
  boolean isStrict;
  boolean expectsOneGroup;

  /** Whether a router would repeat the last search, because result rows changed while it ran. */
  boolean wasShort;

  /** The most work that a single step of a search has done. */
  long longestStep;

  int routerPauses;

  private long steps;

  /** One group: its keyspace, its search index and the slots that it owns. */
  final class Group implements Documents {
    final Store store = new Store();
    final int source = groups.size() % groupsOfLane;
    final SearchIndex index = source == 0 ? new SearchIndex(definition) : groups.getLast().index;
    final BitSet slots = new BitSet();
    final Map<String, State> states = new HashMap<>();

    @Override
    public Keyspace keyspace() {
      return store.keyspace;
    }

    @Override
    public long find(byte[] key) {
      return store.keyspace.find(key, 0, key.length, store.now);
    }

    @Override
    public State state(byte[] key) {
      return states.getOrDefault(ByteStrings.of(key), State.INDEXED);
    }

    Scope scope() {
      return new Scope(List.of(new Scope.Part(source, this, slots, store.now)), maxBytes);
    }

    /** Runs a command whose first argument is a key, and indexes that key. */
    void write(String... command) {
      String reply = store.run(command);
      if (reply.startsWith("-")) {
        throw new AssertionError(reply);
      }
      update(bytes(command[1]));
    }

    void update(byte[] key) {
      index.update(
          key,
          DocumentTable.place(source, slotOf(ByteStrings.of(key))),
          store.keyspace,
          find(key),
          store.now);
    }
  }

  /** {@code arguments} are those of FT.CREATE after the name, separated by spaces. */
  IndexedGroups(int count, String arguments) {
    this(count, 1, arguments);
  }

  IndexedGroups(int count, int groupsOfLane, String arguments) {
    this.groupsOfLane = groupsOfLane;
    definition = IndexDefinition.parse(List.of(("idx " + arguments).split(" ")));
    for (int i = 0; i < count; i++) {
      groups.add(new Group());
    }
    for (int slot = 0; slot < Slots.COUNT; slot++) {
      groups.get(slot % count).slots.set(slot);
    }
    expectsOneGroup = count == 1;
  }

  static String blob(float... values) {
    ByteBuffer buffer = ByteBuffer.allocate(4 * values.length).order(ByteOrder.LITTLE_ENDIAN);
    buffer.asFloatBuffer().put(values);
    return ByteStrings.of(buffer.array());
  }

  Group owner(String key) {
    return groups.get(slotOf(key) % groups.size());
  }

  void write(String... command) {
    owner(command[1]).write(command);
  }

  /** Advances the time, and reindexes the keys that have become due. */
  void advance(long millis) {
    for (Group group : groups) {
      group.store.now += millis;
      List<byte[]> due = new ArrayList<>();
      group
          .index
          .deadlines()
          .visitExpired(group.store.now, id -> due.add(group.index.documents().key(id)));
      due.forEach(group::update);
    }
  }

  /** The reply as nested lists, or the error. {@code options} are separated by spaces. */
  String show(String query, String options) {
    List<String> words = new ArrayList<>(List.of(query));
    if (!options.isEmpty()) {
      words.addAll(List.of(options.split(" ")));
    }
    try {
      return search(words).toString();
    } catch (SearchException e) {
      return e.reply();
    }
  }

  List<?> search(List<String> words) {
    SearchRequest request =
        SearchRequest.parse(QuerySettings.addTo(words, settings, isStrict), definition, 1);
    SearchRequest sent = SearchRequest.parse(request.words(), definition, 4);
    SearchRounds rounds = new SearchRounds(request, expectsOneGroup, maxBytes);
    for (byte[] round = rounds.next(); round != null; round = rounds.next()) {
      for (List<Group> asked : pairs()) {
        Scope scope =
            new Scope(
                asked.stream().map(group -> group.scope().parts().getFirst()).toList(), maxBytes);
        rounds.accept(run(asked.getFirst().index.search(sent, round, scope)));
      }
      finish(rounds::merge);
    }
    RespWriter out = new RespWriter(64).protocol(resp3);
    wasShort = rounds.isShort();
    finish(() -> rounds.reply(out));
    return (List<?>) parse(out);
  }

  /**
   * Splits the groups into pairs. The two groups of a pair share an index and are searched
   * together, as if one lane led only them.
   */
  private List<List<Group>> pairs() {
    List<List<Group>> pairs = new ArrayList<>();
    for (Group group : groups) {
      if (group.source % 2 == 0) {
        pairs.add(new ArrayList<>());
      }
      pairs.getLast().add(group);
    }
    return pairs;
  }

  /** Repeats a slice of the router's work until it is done. */
  void finish(BooleanSupplier slice) {
    while (!slice.getAsBoolean()) {
      routerPauses++;
    }
  }

  byte[] run(QueryTask task) {
    boolean done = false;
    while (!done) {
      Budget budget = new Budget(slice);
      done = task.step(budget);
      if (Long.bitCount(++steps) == 1 || steps % STEPS_OF_MOVE == 0) {
        moveAllCells();
      }
      longestStep = Math.max(longestStep, slice - budget.left());
    }
    return task.result();
  }

  /**
   * Relocates the memory cells of all indexes, as a compaction may do between any two steps of a
   * query. Throws if an index has a cell that the compaction cannot relocate.
   */
  private void moveAllCells() {
    for (Group group : groups) {
      if (group.source == 0 && !group.index.compactor().moveAll()) {
        throw new AssertionError("a table of the index does not relocate its cells");
      }
    }
  }

  /** A whole reply, with maps as flat lists and every scalar as a string. */
  static Object parse(RespWriter reply) {
    int[] at = {0};
    Object value = parse(ByteStrings.of(reply.toBytes()), at);
    if (at[0] != reply.length()) {
      throw new AssertionError("bytes follow the reply");
    }
    return value;
  }

  @Override
  public void close() {
    for (Group group : groups) {
      if (group.source == 0) {
        group.index.close();
      }
      group.store.close();
    }
  }

  private static Object parse(String text, int[] at) {
    char kind = text.charAt(at[0]);
    int end = text.indexOf("\r\n", at[0]);
    String line = text.substring(at[0] + 1, end);
    at[0] = end + 2;
    if (kind == '_' || (kind == '$' && line.equals("-1"))) {
      return "nil";
    }
    if (kind == '$') {
      at[0] += Integer.parseInt(line) + 2;
      return text.substring(end + 2, at[0] - 2);
    }
    if ("*%~".indexOf(kind) < 0) {
      return line;
    }
    List<Object> items = new ArrayList<>();
    for (int left = Integer.parseInt(line) * (kind == '%' ? 2 : 1); left > 0; left--) {
      items.add(parse(text, at));
    }
    return items;
  }

  private static int slotOf(String key) {
    return Math.floorMod(key.hashCode() * 31 + (key.hashCode() >> 7), Slots.COUNT);
  }
}

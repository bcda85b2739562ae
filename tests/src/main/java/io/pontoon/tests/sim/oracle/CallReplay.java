package io.pontoon.tests.sim.oracle;

import io.pontoon.common.command.Across;
import io.pontoon.tests.sim.base.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.NullMarked;

/**
 * Executes one command on the reference store, and decides whether the cluster's reply is one that
 * the store could have given. The replies must be equal unless the command is treated specially
 * here or in {@link Replies#normal}, so a new command gets the strictest check.
 */
@NullMarked
final class CallReplay {
  /** Whether a command is sent alone, in a transaction or in a script. */
  enum Context {
    ALONE,
    /**
     * A blocking command that was sent alone, and may have waited while other clients changed its
     * keys or blocked on them too.
     */
    CONTENDED_WAIT,
    TRANSACTION,
    SCRIPT
  }

  /**
   * The commands whose reply depends on the replica, so that only the key's existence is compared.
   */
  private static final Set<String> REPLICA_SPECIFIC =
      Set.of("object|idletime", "object|freq", "memory|usage", "json.debug|memory");

  /** The key into which dumps are restored to compare them. */
  private static final String SCRATCH = "~scratch";

  private final ReferenceStore store;
  private String mismatch = "";

  CallReplay(ReferenceStore store) {
    this.store = store;
  }

  /** Describes the last reply that did not match. */
  String mismatch() {
    return mismatch;
  }

  /** Whether the reply to this command follows from the data at one instant. */
  static boolean isComparable(Call call, Context context, Reply observed) {
    // Two kinds of command read each group at a different time: a listing of all keys, and a
    // blocking command on several keys that times out.
    return switch (context) {
      case ALONE -> call.row().isWrite() || !call.row().isOfAllKeys();
      case CONTENDED_WAIT -> !Replies.isNil(observed) || call.keys().size() == 1;
      case TRANSACTION, SCRIPT -> true;
    };
  }

  /**
   * Executes the command and returns whether the observed reply is possible. After a mismatch of a
   * write, the store's state is undefined.
   */
  boolean matches(Call call, Context context, Reply observed) {
    if (call.is("select")) {
      return !observed.isError();
    } else if (!isComparable(call, context, observed)) {
      return true;
    } else if (call.is("spop") && !observed.isError()) {
      return popped(call, observed);
    }
    Reply reply = store.execute(call, wokenBy(call, context, observed) ? key(observed) : null);
    Reply expected = context == Context.SCRIPT ? Replies.throughLua(reply) : reply;
    boolean isAlone = context == Context.ALONE || context == Context.CONTENDED_WAIT;
    boolean timesOut = isAlone && call.mayBlock() && Replies.isNil(expected);
    if (timesOut ? observed.isNilArray() : isEquivalent(call, expected, observed)) {
      return true;
    }
    mismatch = call + " returns " + Replies.shown(expected);
    return false;
  }

  /**
   * Whether this is a blocking pop that may have waited and then got an element. Such a pop takes
   * from the key that woke it, even if an earlier key in its list has elements.
   */
  private static boolean wokenBy(Call call, Context context, Reply observed) {
    return context == Context.CONTENDED_WAIT
        && call.row().across() == Across.POP
        && observed.elements() != null
        && !observed.isNilArray();
  }

  private static String key(Reply popped) {
    return popped.elements().getFirst().text();
  }

  private boolean isEquivalent(Call call, Reply expected, Reply observed) {
    if (expected.equals(observed)) {
      return true;
    } else if (REPLICA_SPECIFIC.contains(call.row().name())) {
      return Replies.isNil(expected) == Replies.isNil(observed);
    } else if (expected.kind() != observed.kind()
        || Replies.isNil(expected) != Replies.isNil(observed)) {
      return false;
    } else if (expected.isError()) {
      // If keys in several groups fail, the error may be that of any of them.
      Across across = call.row().across();
      return (across == Across.STREAMS || across == Across.ALL_OR_NONE) && call.keys().size() > 1;
    }
    return switch (call.row().name()) {
      case "srandmember", "hrandfield", "zrandmember", "vrandmember", "randomkey" ->
          Replies.elements(expected).size() == Replies.elements(observed).size()
              && isSample(call, observed);
      case "scan", "hscan", "sscan", "zscan" -> isPage(call, observed);
      case "dump" -> contents(expected).equals(contents(observed));
      case "xread", "xreadgroup" -> streams(call, expected).equals(streams(call, observed));
      case "sort", "sort_ro" ->
          hasOrderOfSet(call) && expected.elements().size() == observed.elements().size();
      default -> Replies.normal(call.row(), expected).equals(Replies.normal(call.row(), observed));
    };
  }

  /**
   * Normalizes the reply to a read of streams. If the command names a stream twice, the streams in
   * the reply are sorted. Their order may differ from Redis's when the read spans several groups.
   */
  private static Reply streams(Call call, Reply reply) {
    Reply normal = Replies.normal(call.row(), reply);
    return Set.copyOf(call.keys()).size() < call.keys().size() ? Replies.sorted(normal, 1) : normal;
  }

  /** Replays an SPOP by removing the members that the cluster picked. */
  private boolean popped(Call call, Reply observed) {
    List<String> words = new ArrayList<>(call.words());
    words.set(0, "srandmember");
    Reply sample = store.execute(Call.of(call.database(), words));
    List<Reply> members = Replies.elements(observed);
    mismatch = call + " returns members such as " + Replies.shown(sample);
    if (sample.isError() || Replies.elements(sample).size() != members.size()) {
      return false;
    }
    return members.stream()
        .map(member -> store.execute(call.database(), "srem", call.words().get(1), member.text()))
        .allMatch(Replies.integer(1)::equals);
  }

  private boolean isSample(Call call, Reply observed) {
    boolean hasValues = call.words().getLast().startsWith("WITH");
    List<Reply> picked = Replies.tuples(observed, hasValues ? 2 : 1);
    int database = call.database();
    String key = call.words().size() > 1 ? call.words().get(1) : "*";
    Reply all =
        switch (call.row().group()) {
          case "set" -> store.execute(database, "smembers", key);
          case "vector-set" -> store.execute(database, "vrange", key, "-", "+");
          case "hash" -> store.execute(database, hasValues ? "hgetall" : "hkeys", key);
          case "sorted-set" ->
              hasValues
                  ? store.execute(database, "zrange", key, "0", "-1", "WITHSCORES")
                  : store.execute(database, "zrange", key, "0", "-1");
          default -> store.execute(database, "keys", key);
        };
    boolean mayRepeat = call.words().size() > 2 && call.words().get(2).startsWith("-");
    return Replies.tuples(all, hasValues ? 2 : 1).containsAll(picked)
        && (mayRepeat || Set.copyOf(picked).size() == picked.size());
  }

  /**
   * Whether the reply is a valid first page of a scan: some of the elements, or all if it is also
   * the last page.
   */
  private boolean isPage(Call call, Reply observed) {
    List<String> words = new ArrayList<>(call.words());
    words.addAll(List.of("COUNT", "100000"));
    Reply all = store.execute(Call.of(call.database(), words)).elements().getLast();
    boolean hasValues =
        (call.is("hscan") || call.is("zscan"))
            && !words.contains("NOVALUES")
            && !words.contains("NOSCORES");
    Set<Reply> expected = Set.copyOf(Replies.tuples(all, hasValues ? 2 : 1));
    Set<Reply> page = Set.copyOf(Replies.tuples(observed.elements().getLast(), hasValues ? 2 : 1));
    return key(observed).equals("0") ? expected.equals(page) : expected.containsAll(page);
  }

  /**
   * Whether a {@code SORT} may return members of a set in the set's internal order, which is
   * undefined.
   */
  private boolean hasOrderOfSet(Call call) {
    List<String> words = call.words();
    int by = words.indexOf("BY");
    return by > 0
        && !words.contains("STORE")
        && (words.contains("ALPHA") || !words.get(by + 1).contains("*"))
        && store.execute(call.database(), "type", words.get(1)).text().equals("set");
  }

  /** The contents of a dump, ignoring the order of members and all timestamps. */
  private List<Reply> contents(Reply dump) {
    List<Reply> contents = new ArrayList<>();
    contents.add(store.execute(0, "restore", SCRATCH, "0", dump.text()));
    String type = store.execute(0, "type", SCRATCH).text();
    switch (type) {
      case "set" -> contents.add(read("smembers", SCRATCH));
      case "stream" -> contents.add(read("xinfo", "stream", SCRATCH, "FULL", "COUNT", "0"));
      case "hash" -> {
        for (Reply pair : read("hgetall", SCRATCH).elements()) {
          contents.add(pair);
          contents.add(read("hpttl", SCRATCH, "FIELDS", "1", key(pair)));
        }
      }
      default -> contents.add(read("dump", SCRATCH));
    }
    store.execute(0, "del", SCRATCH);
    return contents;
  }

  private Reply read(String... words) {
    Call call = Call.of(0, words);
    return Replies.normal(call.row(), store.execute(call));
  }
}

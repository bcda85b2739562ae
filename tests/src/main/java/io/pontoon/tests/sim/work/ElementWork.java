package io.pontoon.tests.sim.work;

import io.pontoon.tests.check.Operation.Action;
import io.pontoon.tests.sim.SimClient;
import io.pontoon.tests.sim.Work;
import io.pontoon.tests.sim.base.PendingCommand;
import io.pontoon.tests.sim.base.Reply;
import java.util.List;

/**
 * Sets, sorted sets, streams, JSON documents and Bloom filters as registers, so that
 * linearizability judges them: whether a member is in a set or filter, a member's score, the last
 * entry of a stream, a member of a document. Elements are so long that all come to lie in pages.
 * Only these clients use these keys.
 */
final class ElementWork implements Work.OfSingleCommands {
  static final int CLIENTS = 2;

  /** A filter gets 14 items on average, and never all of these. */
  static final List<String> FILTER_ITEMS =
      List.of(
          ("aa ab ac ad ae af ag ah ai am ar as at aw ax ay az ba bb bd be bf bh bj bk bm bo bp bq"
               + " br bs bt bu bv bw bx ca cb cc cd ce cf cg ch ci cj ck cl cm cn co cp cr cs ct cv"
               + " cw cx cz da db dc dd de")
              .split(" "));

  private static final String SET = "set";
  private static final String SORTED_SET = "zset";
  private static final String STREAM = "stream";
  private static final String JSON = "json";
  private static final String BLOOM = "bloom";
  private static final String PADDING = "+".repeat(200);
  private static final int MEMBERS_IN_USE = 3;
  private static final int COMMANDS_A_MEMBER = 20;
  private static final int COMMANDS_A_GENERATION = 300;

  private final Journal journal;

  /** False in a cluster that is founded at an older version, which refuses their commands. */
  private final boolean hasModuleTypes;

  private long asked;
  private long added;
  private long filtered;

  ElementWork(Journal journal, boolean hasModuleTypes) {
    this.journal = journal;
    this.hasModuleTypes = hasModuleTypes;
  }

  @Override
  public List<PendingCommand> begin(SimClient client) {
    return List.of();
  }

  @Override
  public PendingCommand next(SimClient client) {
    long generation = ++asked / COMMANDS_A_GENERATION;
    int recent = client.chance().below(MEMBERS_IN_USE);
    String set = SET + generation + Journal.FIELD;
    String scored = SORTED_SET + generation + Journal.FIELD + (asked / COMMANDS_A_MEMBER + recent);
    String member = JSON + generation + Journal.FIELD + (asked / COMMANDS_A_MEMBER + recent);
    String filter = BLOOM + generation + Journal.FIELD;
    String value = Long.toString(asked);
    int number = client.number();
    return switch (client.chance().below(hasModuleTypes ? 22 : 14)) {
      // Each member is added once: the judges need writes that differ.
      case 0, 1 -> journal.one(number, set + ++added, Action.SETNX, "1");
      case 2, 3 -> journal.one(number, set + (added - recent), Action.GET, null);
      case 4 -> journal.one(number, set + (added - recent), Action.DEL, null);
      case 5, 6 -> journal.one(number, scored, Action.SET, value);
      case 7, 8 -> journal.one(number, scored, Action.GET, null);
      case 9 -> journal.one(number, scored, Action.DEL, null);
      case 10, 11 -> journal.one(number, STREAM + generation, Action.SET, value);
      case 14, 15 -> journal.one(number, member, Action.SET, value);
      case 16, 17 -> journal.one(number, member, Action.GET, null);
      case 18 -> journal.one(number, member, Action.DEL, null);
      case 19 -> journal.one(number, filter + ++filtered, Action.SETNX, "1");
      case 20, 21 -> journal.one(number, filter + (filtered - recent), Action.GET, null);
      default -> journal.one(number, STREAM + generation, Action.GET, null);
    };
  }

  /** Whether a register is one of these. */
  static boolean has(String register) {
    return register.startsWith(SET)
        || register.startsWith(SORTED_SET)
        || register.startsWith(STREAM)
        || register.startsWith(JSON)
        || register.startsWith(BLOOM);
  }

  /** The command that does this to a register. */
  static String[] words(String register, Action action, String value) {
    if (register.startsWith(STREAM)) {
      return action == Action.GET
          ? new String[] {"XREVRANGE", register, "+", "-", "COUNT", "1"}
          : new String[] {"XADD", register, "*", "padding", PADDING, "value", value};
    }
    String key = register.split(Journal.FIELD)[0];
    String member = register + PADDING;
    if (register.startsWith(JSON)) {
      return onDocument(key, "\"" + member + PADDING + "\"", action, value);
    }
    if (register.startsWith(BLOOM)) {
      String item = filterItem(Long.parseLong(register.substring(key.length() + 1)));
      return action == Action.GET ? new String[] {"BF.EXISTS", key, item} : addition(key, item);
    }
    boolean sorted = register.startsWith(SORTED_SET);
    return switch (action) {
      case GET -> new String[] {sorted ? "ZSCORE" : "SISMEMBER", key, member};
      case DEL -> new String[] {sorted ? "ZREM" : "SREM", key, member};
      case SET -> new String[] {"ZADD", key, value, member};
      case SETNX -> new String[] {"SADD", key, member};
      default -> throw new IllegalArgumentException(action + " of " + register);
    };
  }

  /**
   * A false positive would count as a fault, and a small sub-filter has them at any error rate. So
   * all filters use the same few items, among which {@code FilterItemsTest} finds none.
   */
  static String filterItem(long number) {
    return FILTER_ITEMS.get(Math.floorMod(number, FILTER_ITEMS.size()));
  }

  /** The filter grows at its second item, by a sub-filter of several pages. */
  static String[] addition(String key, String item) {
    return ("BF.INSERT " + key + " CAPACITY 1 EXPANSION 200 ERROR 1e-30 ITEMS " + item).split(" ");
  }

  private static String[] onDocument(String key, String name, Action action, String value) {
    return switch (action) {
      case GET -> new String[] {"JSON.GET", key, "$[" + name + "]"};
      case DEL -> new String[] {"JSON.DEL", key, "$[" + name + "]"};
      case SET -> new String[] {"JSON.MERGE", key, "$", "{" + name + ":" + value + "}"};
      default -> throw new IllegalArgumentException(action + " of " + key);
    };
  }

  /** The reply to that command, as a register would give it. */
  static String answer(String command, Reply reply) {
    return switch (command) {
      case "ZADD", "XADD" -> "OK";
      case "JSON.GET" ->
          reply.text() == null || reply.text().equals("[]")
              ? null
              : reply.text().replaceAll("[\\[\\]]", "");
      case "BF.INSERT" -> lastString(reply);
      case "SISMEMBER", "BF.EXISTS" -> reply.text().equals("0") ? null : reply.text();
      case "XREVRANGE" -> reply.elements().isEmpty() ? null : lastString(reply);
      default -> reply.text();
    };
  }

  private static String lastString(Reply reply) {
    return reply.elements() == null ? reply.text() : lastString(reply.elements().getLast());
  }
}

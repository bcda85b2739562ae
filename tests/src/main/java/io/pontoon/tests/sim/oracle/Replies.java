package io.pontoon.tests.sim.oracle;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.tests.sim.base.Reply;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Removes from replies what depends on the time or on a replica, so that they can be compared. */
@NullMarked
final class Replies {
  private static final Reply NIL = new Reply('$', null, null);
  private static final Reply GENERATED_ID = new Reply('$', "generated", null);
  private static final Pattern ID_FROM_CLOCK = Pattern.compile("\\d{13}-\\d+");
  private static final long TIMESTAMP_MIN = 1_000_000_000;

  /** The fields of {@code XINFO} that depend on the time or on the storage layout. */
  private static final Set<String> LOCAL_STREAM_FIELDS =
      Set.of(
          "idle",
          "inactive",
          "pids-tracked",
          "iids-tracked",
          "radix-tree-keys",
          "radix-tree-nodes");

  private Replies() {}

  static boolean isNil(Reply reply) {
    return reply.isNilArray() || (reply.text() == null && reply.elements() == null);
  }

  static Reply integer(long value) {
    return new Reply(':', Long.toString(value), null);
  }

  static Reply array(List<Reply> elements) {
    return new Reply('*', null, elements);
  }

  /** The elements of an array, a single value as the only element, or none for nil. */
  static List<Reply> elements(Reply reply) {
    if (reply.elements() != null) {
      return reply.elements();
    }
    return isNil(reply) ? List.of() : List.of(reply);
  }

  /** Groups the elements into arrays of this size, such as a field and its value. */
  static List<Reply> tuples(Reply reply, int size) {
    List<Reply> all = elements(reply);
    List<Reply> tuples = new ArrayList<>();
    for (int at = 0; at < all.size(); at += size) {
      tuples.add(array(all.subList(at, Math.min(all.size(), at + size))));
    }
    return tuples;
  }

  /** Returns a form of the reply that is equal for all correct executions on the same data. */
  static Reply normal(CommandSpec row, Reply reply) {
    if (reply.isError() || isNil(reply)) {
      return reply;
    } else if (row.group().equals("stream")) {
      return ofStream(reply);
    } else if (row.tips().contains("nondeterministic_output_order")) {
      return sorted(reply, row.name().equals("hgetall") ? 2 : 1);
    }
    return switch (row.name()) {
      case "ts.info" ->
          array(
              tuples(reply, 2).stream()
                  .filter(field -> !"memoryUsage".equals(field.elements().getFirst().text()))
                  .toList());
      case "ttl", "httl" -> lifetimes(reply, 1_000, 0);
      case "pttl", "hpttl" -> lifetimes(reply, 1, 0);
      case "expiretime", "hexpiretime" -> lifetimes(reply, 1_000, Lifetimes.NOW);
      case "pexpiretime", "hpexpiretime" -> lifetimes(reply, 1, Lifetimes.NOW);
      default -> reply;
    };
  }

  static Reply sorted(Reply reply, int tupleSize) {
    List<Reply> tuples = tuples(reply, tupleSize);
    tuples.sort(Comparator.comparing(Reply::toString));
    return array(tuples);
  }

  private static Reply lifetimes(Reply reply, int millisOfUnit, long origin) {
    if (reply.elements() != null) {
      return array(
          reply.elements().stream().map(each -> lifetimes(each, millisOfUnit, origin)).toList());
    }
    long value = reply.kind() == ':' ? Long.parseLong(reply.text()) : -1;
    return value < 0 ? reply : integer(Lifetimes.steps(value * millisOfUnit - origin));
  }

  /**
   * Replaces the stream IDs that a server generated from its clock with a placeholder. Generated
   * IDs always ascend, and exceed all IDs that clients name. So their exact values affect neither
   * the order of entries nor later commands.
   */
  private static Reply ofStream(Reply reply) {
    if (isNil(reply)) {
      return reply;
    } else if (reply.elements() == null) {
      if (reply.kind() == ':') {
        return Long.parseLong(reply.text()) > TIMESTAMP_MIN ? integer(TIMESTAMP_MIN) : reply;
      }
      return ID_FROM_CLOCK.matcher(reply.text()).matches() ? GENERATED_ID : reply;
    }
    List<Reply> all = reply.elements();
    boolean isPendingEntry = all.size() == 4 && all.getFirst().kind() == '$';
    List<Reply> normal = new ArrayList<>();
    for (int i = 0; i < all.size(); i++) {
      String name = i == 0 ? null : all.get(i - 1).text();
      boolean isLocal =
          (isPendingEntry && i == 2) || (name != null && LOCAL_STREAM_FIELDS.contains(name));
      Reply each = all.get(i);
      normal.add(
          isLocal && each.kind() == ':'
              ? integer(Math.min(0, Long.parseLong(each.text())))
              : ofStream(each));
    }
    return array(normal);
  }

  /** What a script returns for this reply: Lua has one kind of nil, and only doubles. */
  static Reply throughLua(Reply reply) {
    if (isNil(reply)) {
      return NIL;
    } else if (reply.elements() != null) {
      return array(reply.elements().stream().map(Replies::throughLua).toList());
    } else if (reply.kind() == ':') {
      double value = Double.parseDouble(reply.text());
      return integer(value >= 0x1p63 ? Long.MIN_VALUE : (long) value);
    }
    return reply;
  }

  static String shown(Reply reply) {
    if (isNil(reply)) {
      return reply.kind() + "nil";
    } else if (reply.elements() != null) {
      return reply.elements().stream().map(Replies::shown).toList().toString();
    }
    return reply.kind() + (reply.isError() ? reply.text() : Call.shown(reply.text()));
  }
}

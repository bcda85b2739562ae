package io.pontoon.node.command.key;

import static io.pontoon.node.store.Keyspace.ABSENT;

import io.pontoon.common.command.CommandSpec;
import io.pontoon.common.command.CommandTable;
import io.pontoon.common.command.SortElement;
import io.pontoon.common.command.SortSyntax;
import io.pontoon.common.resp.Args;
import io.pontoon.node.command.Binder;
import io.pontoon.node.command.Errors;
import io.pontoon.node.command.Execution;
import io.pontoon.node.command.KeyspaceEvents;
import io.pontoon.node.command.Work;
import io.pontoon.node.store.Lists;
import io.pontoon.node.store.SortedSets;
import io.pontoon.node.store.index.ValueType;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ObjIntConsumer;

/**
 * SORT and SORT_RO: the elements of a list, set or sorted set in the order of their numbers, of
 * their bytes, or of what other keys say of them. Never in that of a locale: replicas could differ.
 */
public final class SortCommand {
  /** What an element that waits for its place takes on the heap beside its bytes. */
  private static final int OVERHEAD = 80;

  private final Execution x;
  private final boolean onlyReads;
  private boolean isDescending;
  private boolean byBytes;
  private boolean keepsOrder;
  private KeyPattern by;
  private final List<KeyPattern> gets = new ArrayList<>();
  private long offset;
  private long count = -1;
  private int destination = -1;

  /** Bytes taken on the heap. */
  private long taken;

  private SortCommand(Execution x, boolean onlyReads) {
    this.x = x;
    this.onlyReads = onlyReads;
  }

  public static void bind(Binder binder, CommandTable table) {
    CommandSpec sort = table.find("sort");
    binder.bind(
        table.internal("sort_store"),
        x -> KeyspaceEvents.runAs(x, sort, _ -> new SortCommand(x, false).storeArguments()));
    binder.bind("sort", x -> new SortCommand(x, false).run());
    binder.bind("sort_ro", x -> new SortCommand(x, true).run());
  }

  /** Takes a destination, and the result of a SORT that a router has executed. */
  private void storeArguments() {
    destination = 0;
    List<byte[]> values = new ArrayList<>();
    for (int i = 1; i < x.args.count(); i++) {
      if (!add(values, x.args.bytes(i))) {
        return;
      }
    }
    store(values);
  }

  private void run() {
    if (!readOptions()) {
      return;
    }
    destination = onlyReads ? -1 : SortSyntax.destination(x.args);
    long entry = x.use(0);
    ValueType type = entry == ABSENT ? ValueType.LIST : x.keyspace.type(entry);
    if (type != ValueType.LIST && type != ValueType.SET && type != ValueType.SORTED_SET) {
      x.result.fail(Errors.WRONG_TYPE);
      return;
    }
    if (keepsOrder && type == ValueType.SET && (destination >= 0 || x.script.isCalledByScript())) {
      keepsOrder = false; // a set has no order, and a list or a script needs one
      byBytes = true;
      by = null;
    }
    long size = entry == ABSENT ? 0 : size(entry, type);
    long first = Math.clamp(offset, 0, size);
    long end = count < 0 ? size : first + Math.min(count, size - first);
    List<byte[]> result = keepsOrder ? part(entry, type, first, end) : sorted(entry, type);
    if (result == null) {
      return;
    }
    result = keepsOrder ? result : result.subList((int) first, (int) end);
    if (destination >= 0) {
      store(result);
    } else {
      reply(result);
    }
  }

  private boolean readOptions() {
    Args args = x.args;
    for (int i = 1; i < args.count(); i++) {
      int rest = args.count() - i - 1;
      if (args.is(i, "ASC") || args.is(i, "DESC")) {
        isDescending = args.is(i, "DESC");
      } else if (args.is(i, "ALPHA")) {
        byBytes = true;
      } else if (args.is(i, "LIMIT") && rest >= 2) {
        if (!x.parser.integer(i + 1)) {
          return false;
        }
        offset = x.parser.number;
        if (!x.parser.integer(i + 2)) {
          return false;
        }
        count = x.parser.number;
        i += 2;
      } else if (args.is(i, "STORE") && rest >= 1 && !onlyReads) {
        i++;
      } else if ((args.is(i, "BY") || args.is(i, "GET")) && rest >= 1) {
        if (!readPattern(args.is(i, "BY"), ++i)) {
          return false;
        }
      } else {
        x.reply.error(Errors.SYNTAX);
        return false;
      }
    }
    return true;
  }

  private boolean readPattern(boolean isBy, int i) {
    KeyPattern pattern = new KeyPattern(x, i);
    if (!x.mayFindOthers() && !SortSyntax.staysInSlot(x.args, i, x.keyspace.rules())) {
      x.reply.error(
          "ERR "
              + (isBy ? "BY" : "GET")
              + " option of SORT denied in Cluster mode when keys formed by the pattern may be in"
              + " different slots.");
      return false;
    }
    if (isBy) {
      by = pattern;
      keepsOrder |= !pattern.hasStar();
    } else {
      gets.add(pattern);
    }
    return true;
  }

  private long size(long entry, ValueType type) {
    return switch (type) {
      case LIST -> x.keyspace.lists().size(entry);
      case SET -> x.keyspace.sets().size(entry);
      default -> x.keyspace.sortedSets().size(entry);
    };
  }

  /** Elements as they lie there, or from the end; null when the error is the reply. */
  private List<byte[]> part(long entry, ValueType type, long first, long end) {
    List<byte[]> part = new ArrayList<>();
    if (first >= end) {
      return part;
    }
    boolean back = keepsOrder && isDescending;
    long from = back ? size(entry, type) - 1 - first : first;
    long wanted = end - first;
    if (type == ValueType.SET) {
      long[] skipped = {first};
      x.keyspace
          .sets()
          .visit(entry, each -> skipped[0]-- > 0 || take(part, wanted, each.length(), each::read));
    } else if (type == ValueType.LIST) {
      Lists.ElementVisitor taking = each -> take(part, wanted, each.length(), each::read);
      if (back) {
        x.keyspace.lists().visitBack(entry, from, taking);
      } else {
        x.keyspace.lists().visit(entry, from, taking);
      }
    } else {
      SortedSets.MemberVisitor taking = each -> take(part, wanted, each.length(), each::read);
      if (back) {
        x.keyspace.sortedSets().visitBack(entry, from, taking);
      } else {
        x.keyspace.sortedSets().visit(entry, from, taking);
      }
    }
    return taken <= x.limits.transientMax() ? part : null;
  }

  /** Whether there is room, and more are wanted. */
  private boolean take(List<byte[]> to, long wanted, int length, ObjIntConsumer<byte[]> reader) {
    byte[] bytes = new byte[length];
    reader.accept(bytes, 0);
    return add(to, bytes) && to.size() < wanted;
  }

  private boolean add(List<byte[]> to, byte[] bytes) {
    to.add(bytes);
    return fits(bytes);
  }

  /** Whether there is room on the heap for one more; if not, the error is the reply. */
  private boolean fits(byte[] bytes) {
    taken += OVERHEAD + bytes.length;
    if (taken <= x.limits.transientMax()) {
      return true;
    }
    x.result.fail("ERR too many elements to be put in order");
    return false;
  }

  /** All elements in their order; null when the error is the reply. */
  private List<byte[]> sorted(long entry, ValueType type) {
    List<byte[]> all = part(entry, type, 0, entry == ABSENT ? 0 : size(entry, type));
    if (all == null) {
      return null;
    }
    List<SortElement> elements = new ArrayList<>(all.size());
    boolean allNumbers = true;
    for (byte[] value : all) {
      byte[] text = by == null ? value : by.read(value);
      if (by != null && text != null && !fits(text)) {
        return null;
      }
      x.spend(Work.STEPS_OF_ELEMENT + (byBytes || text == null ? 0 : text.length));
      elements.add(SortElement.of(value, text, byBytes));
      allNumbers &= elements.getLast().hasWeight(destination >= 0);
    }
    if (!allNumbers) {
      x.reply.error(SortElement.NOT_A_NUMBER);
      return null;
    }
    x.spend(Work.ofSorting(elements.size()) + taken);
    elements.sort(x.keyspace.effort().reporting(SortElement.order(byBytes, isDescending)));
    all.clear();
    elements.forEach(element -> all.add(element.value()));
    return all;
  }

  private void reply(List<byte[]> result) {
    long parts = (long) result.size() * Math.max(1, gets.size());
    if (!x.result.fitsElements(parts)) {
      return;
    }
    x.reply.array((int) parts);
    for (byte[] element : result) {
      for (int i = 0; i < Math.max(1, gets.size()); i++) {
        byte[] value = gets.isEmpty() ? element : gets.get(i).read(element);
        if (value == null) {
          x.reply.nil();
        } else if (x.result.fits(value.length)) {
          x.reply.bulk(value);
        } else {
          return;
        }
      }
    }
  }

  /** First all is read, since the destination may be what is read. */
  private void store(List<byte[]> result) {
    List<byte[]> values = result;
    if (!gets.isEmpty()) {
      values = new ArrayList<>();
      for (byte[] element : result) {
        for (KeyPattern get : gets) {
          byte[] value = get.read(element);
          if (!add(values, value == null ? new byte[0] : value)) {
            return;
          }
        }
      }
    }
    if (!x.settings().growth().mayAdd(x, values.stream().mapToLong(each -> each.length).sum())) {
      return;
    }
    Args args = x.args;
    x.changes.remove(destination);
    x.spend(Work.of(0, values.size()));
    if (!values.isEmpty()) {
      Lists lists = x.keyspace.lists();
      long list = lists.create(args.array(), args.offset(destination), args.length(destination));
      for (byte[] value : values) {
        list = lists.insert(list, lists.size(list), value, 0, value.length, x.seed);
      }
      x.changes.changed(destination);
    }
    x.reply.integer(values.size());
  }
}

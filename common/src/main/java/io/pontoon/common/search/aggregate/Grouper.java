package io.pontoon.common.search.aggregate;

import io.pontoon.common.codec.ByteReader;
import io.pontoon.common.codec.ByteWriter;
import io.pontoon.common.search.SearchException;
import io.pontoon.common.search.reducer.Accumulator;
import io.pontoon.common.search.row.MemoryAccount;
import io.pontoon.common.search.row.Row;
import io.pontoon.common.search.row.Value;
import io.pontoon.common.search.row.Values;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** GROUPBY. Groups come out in the ascending order of their keys. */
@NullMarked
final class Grouper implements RowCollector {
  /**
   * The most GROUPBY groups that one row may join. A row joins one group for each combination of
   * its arrays' items, and that work cannot be interrupted.
   */
  private static final int COMBINATIONS_MAX = 4096;

  private static final int LOOKUP_WORK = 50;
  private static final int REDUCER_WORK = 40;
  private static final int GROUP_BYTES = 112;

  /**
   * One group of GROUPBY. In dialect 3, keys that are equal can still be printed differently. So
   * the group keeps the keys of its lowest-ranked row, which makes the output deterministic.
   */
  private record Group(Row keys, List<Accumulator> states) {}

  private final Plan.Group step;
  private final MemoryAccount memory;
  private final TreeMap<Row, Group> groups = new TreeMap<>(this::compareKeys);

  /** The group whose states are being drained or merged. */
  private @Nullable Group current;

  private int drainedStates;
  private long currentBytes;

  Grouper(Plan.Group step, MemoryAccount memory) {
    this.step = step;
    this.memory = memory;
  }

  int size() {
    return groups.size();
  }

  @Override
  public long add(Row row) {
    List<List<Value>> choices = new ArrayList<>(step.keys().size());
    long combinations = 1;
    for (int column : step.keys()) {
      List<Value> items = Values.items(row.get(column));
      choices.add(items.isEmpty() ? List.of(Values.NULL) : items);
      combinations *= choices.getLast().size();
      if (combinations > COMBINATIONS_MAX) {
        throw new SearchException(
            "A row may join at most " + COMBINATIONS_MAX + " groups; group by fewer arrays");
      }
    }
    long bytes = row.bytes() + 8L * LOOKUP_WORK + 8L * REDUCER_WORK * step.reducers().size();
    row.handle(combinations * bytes);
    for (int combination = 0; combination < combinations; combination++) {
      for (Accumulator state : groupOf(keys(row, choices, combination)).states) {
        long before = state.bytes();
        state.add(row);
        memory.add(state.bytes() - before);
      }
    }
    return row.takeWork();
  }

  /**
   * Does a bounded part of the work for the next row, and returns whether that row is ready for
   * {@link #poll}.
   */
  boolean prepareRow() {
    Map.Entry<Row, Group> first = groups.firstEntry();
    return first == null || first.getValue().states.stream().allMatch(Accumulator::prepareResult);
  }

  @Override
  public @Nullable Row poll() {
    Map.Entry<Row, Group> first = groups.pollFirstEntry();
    if (first == null) {
      return null;
    }
    Group group = first.getValue();
    memory.add(-bytes(group));
    int column = step.keys().size();
    for (Accumulator state : group.states) {
      group.keys.set(column++, state.result());
    }
    return group.keys;
  }

  @Override
  public boolean drain(ByteWriter out) {
    if (current != null && drainedStates < current.states.size()) {
      out.putByte(PartialRecords.STATE);
      out.putVarint(drainedStates);
      drainedStates += current.states.get(drainedStates).drain(out) ? 0 : 1;
      return true;
    }
    memory.add(-currentBytes);
    Map.Entry<Row, Group> first = groups.pollFirstEntry();
    current = first == null ? null : first.getValue();
    currentBytes = current == null ? 0 : bytes(current);
    drainedStates = 0;
    if (current != null) {
      out.putByte(PartialRecords.GROUP);
      current.keys.write(out);
    }
    return current != null;
  }

  /** Reads the rest of a GROUP record. */
  void mergeGroup(ByteReader in) {
    current = groupOf(Row.read(in));
  }

  /** Reads the rest of a STATE record. */
  void mergeState(ByteReader in) {
    Accumulator state = Objects.requireNonNull(current).states.get((int) in.nextVarint());
    long before = state.bytes();
    state.merge(in);
    memory.add(state.bytes() - before);
  }

  private static Row keys(Row row, List<List<Value>> choices, int combination) {
    Row keys = new Row(row.rank());
    int rest = combination;
    for (int i = 0; i < choices.size(); i++) {
      List<Value> items = choices.get(i);
      keys.set(i, items.get(rest % items.size()));
      rest /= items.size();
    }
    return keys;
  }

  private Group groupOf(Row keys) {
    Group group = groups.get(keys);
    if (group == null) {
      group = new Group(keys, step.reducers().stream().map(Supplier::get).toList());
      memory.add(bytes(group));
      groups.put(keys, group);
    } else if (keys.rank().compareTo(group.keys.rank()) < 0) {
      memory.add(keys.bytes() - group.keys.bytes());
      group.keys.setRank(keys.rank());
      for (int i = 0; i < step.keys().size(); i++) {
        group.keys.set(i, keys.get(i));
      }
    }
    return group;
  }

  private static long bytes(Group group) {
    long sum = GROUP_BYTES + group.keys.bytes();
    for (Accumulator state : group.states) {
      sum += state.bytes();
    }
    return sum;
  }

  private int compareKeys(Row left, Row right) {
    int order = 0;
    for (int i = 0; order == 0 && i < step.keys().size(); i++) {
      order =
          Values.ORDER.compare(
              Objects.requireNonNull(left.get(i)).plain(),
              Objects.requireNonNull(right.get(i)).plain());
    }
    return order;
  }
}

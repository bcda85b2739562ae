package io.pontoon.node.command.zset;

import io.pontoon.common.rdb.ValueForm;
import io.pontoon.common.rdb.ValueWriter;
import io.pontoon.node.command.Execution;
import io.pontoon.node.command.type.DataType;
import io.pontoon.node.command.type.DumpOutput;
import io.pontoon.node.store.SortedSets;
import io.pontoon.node.store.check.HashCheck;
import io.pontoon.node.store.check.StoredValue;
import org.jspecify.annotations.NullMarked;

/** The {@link DataType} for sorted sets, which include geospatial indexes. */
@NullMarked
public final class SortedSetType implements DataType {
  @Override
  public String name() {
    return "zset";
  }

  @Override
  public String encoding(Execution x, long entry) {
    return x.keyspace.sortedSets().isListpack(entry) ? "listpack" : "skiplist";
  }

  @Override
  public boolean dump(long entry, DumpOutput to) {
    ValueWriter writer = to.writer();
    SortedSets sets = to.keyspace().sortedSets();
    writer.begin(ValueForm.ZSET_2);
    writer.count(sets.size(entry));
    boolean[] whole = {true};
    sets.visit(entry, 0, member -> whole[0] = scored(member, to));
    return whole[0];
  }

  private static boolean scored(SortedSets member, DumpOutput to) {
    ValueWriter writer = to.writer();
    if (!to.fits(member.length() + 8)) {
      return false;
    }
    int at = writer.space(member.length());
    member.read(writer.array(), at);
    writer.shorten(at, member.length());
    writer.score(member.score());
    return true;
  }

  @Override
  public void check(StoredValue value) {
    HashCheck.sortedSet(value, (_, _, _, _) -> {});
  }
}

package io.pontoon.node.command.list;

import io.pontoon.common.rdb.ValueForm;
import io.pontoon.common.rdb.ValueWriter;
import io.pontoon.node.command.Execution;
import io.pontoon.node.command.type.DataType;
import io.pontoon.node.command.type.DumpOutput;
import io.pontoon.node.store.Lists;
import io.pontoon.node.store.check.ListCheck;
import io.pontoon.node.store.check.StoredValue;
import org.jspecify.annotations.NullMarked;

/** The {@link DataType} for lists. */
@NullMarked
public final class ListType implements DataType {
  @Override
  public String name() {
    return "list";
  }

  @Override
  public String encoding(Execution x, long entry) {
    return ListEncoding.isListpack(x, entry) ? "listpack" : "quicklist";
  }

  @Override
  public boolean dump(long entry, DumpOutput to) {
    ValueWriter writer = to.writer();
    Lists lists = to.keyspace().lists();
    writer.begin(ValueForm.LIST);
    writer.count(lists.size(entry));
    boolean[] whole = {true};
    lists.visit(entry, 0, element -> whole[0] = element(element, to));
    return whole[0];
  }

  private static boolean element(Lists element, DumpOutput to) {
    ValueWriter writer = to.writer();
    if (!to.fits(element.length())) {
      return false;
    }
    int at = writer.space(element.length());
    element.read(writer.array(), at);
    writer.shorten(at, element.length());
    return true;
  }

  @Override
  public void check(StoredValue value) {
    ListCheck.run(value);
  }
}

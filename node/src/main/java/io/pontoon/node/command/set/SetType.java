package io.pontoon.node.command.set;

import io.pontoon.common.rdb.ValueForm;
import io.pontoon.common.rdb.ValueWriter;
import io.pontoon.node.command.Execution;
import io.pontoon.node.command.type.DataType;
import io.pontoon.node.command.type.DumpOutput;
import io.pontoon.node.store.Sets;
import io.pontoon.node.store.check.HashCheck;
import io.pontoon.node.store.check.StoredValue;
import org.jspecify.annotations.NullMarked;

/** The {@link DataType} for sets. */
@NullMarked
public final class SetType implements DataType {
  @Override
  public String name() {
    return "set";
  }

  @Override
  public String encoding(Execution x, long entry) {
    return x.keyspace.sets().encoding(entry);
  }

  @Override
  public boolean dump(long entry, DumpOutput to) {
    ValueWriter writer = to.writer();
    Sets sets = to.keyspace().sets();
    writer.begin(ValueForm.SET);
    writer.count(sets.size(entry));
    boolean[] whole = {true};
    sets.visit(entry, member -> whole[0] = member(member, to));
    return whole[0];
  }

  private static boolean member(Sets member, DumpOutput to) {
    ValueWriter writer = to.writer();
    if (!to.fits(member.length())) {
      return false;
    }
    int at = writer.space(member.length());
    member.read(writer.array(), at);
    writer.shorten(at, member.length());
    return true;
  }

  @Override
  public void check(StoredValue value) {
    HashCheck.set(value);
  }
}
